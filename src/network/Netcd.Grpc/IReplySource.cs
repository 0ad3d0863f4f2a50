namespace Netcd.Grpc;

/// <summary>
/// A long response message that the transport reads in parts, as flow control and buffers allow. Only one thread calls
/// it at a time, and no method may block.
/// </summary>
public interface IReplySource
{
    /// <summary>Length of the whole message in bytes. It must be known before the first <see cref="Fill"/>.</summary>
    long Length { get; }

    /// <summary>
    /// Writes the next bytes of the message and returns their number. It must fill the whole span unless the message
    /// ends.
    /// </summary>
    /// <exception cref="ReplyEndedException">The rest of the message cannot be produced.</exception>
    int Fill(Span<byte> destination);

    /// <summary>
    /// Called exactly once, when the transport no longer needs the source, because the message is complete or the call
    /// has ended.
    /// </summary>
    void Release();
}
