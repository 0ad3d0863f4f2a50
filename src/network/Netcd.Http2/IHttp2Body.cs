namespace Netcd.Http2;

/// <summary>
/// A response body of any length. The connection reads it frame by frame, as flow control and output allow, in turn
/// with the other streams. Only the connection's owner calls these methods, and they must not block.
/// </summary>
public interface IHttp2Body
{
    /// <summary>
    /// The trailers to send after the body, or null to end the stream with the last DATA frame. Read once, after <see
    /// cref="BodyStep.End"/>.
    /// </summary>
    HeaderBlock? Trailers { get; }

    /// <summary>
    /// Number of bytes available now, as a hint for the size of the output buffer. Keep the default if it is unknown.
    /// </summary>
    int SizeHint => Http2Limits.FrameBytesMax;

    /// <summary>
    /// Writes the next bytes of the body. If no window is open, the destination is empty: return <see
    /// cref="BodyStep.End"/> if nothing is left, so that a finished stream does not wait for the window.
    /// </summary>
    /// <param name="destination">Space in the output, at most one frame. It may contain old bytes.</param>
    /// <param name="step">What the connection should do next.</param>
    /// <returns>The number of bytes written.</returns>
    int Fill(Span<byte> destination, out BodyStep step);

    /// <summary>
    /// Called exactly once, when the connection no longer needs the body, because it is complete or the stream has
    /// ended.
    /// </summary>
    void Release();
}
