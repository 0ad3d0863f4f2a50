namespace Netcd.Http2;

/// <summary>
/// Handles the requests of a server connection. The connection's owner calls all methods, one at a time. They may
/// answer at once through the connection. Spans are valid only until the method returns, and headers until
/// <see cref="OnHeadersExpiring"/>.
/// </summary>
public interface IHttp2Handler
{
    /// <summary>
    /// Returns the object that a <c>:path</c> refers to. The result is stored in the header table entry, so a client
    /// that indexes the field causes only one call per connection and path.
    /// </summary>
    object? ResolvePath(ReadOnlySpan<byte> path);

    /// <summary>Called before each frame. If it returns false, the input pauses in front of the frame.</summary>
    /// <param name="dataStreamId">The stream of a DATA frame; 0 for other frames.</param>
    /// <param name="length">The length of the frame's payload.</param>
    bool MayProcess(int dataStreamId, int length) => true;

    /// <summary>
    /// Called when a request begins. Its pseudo-headers are complete and valid. If <paramref name="endStream"/> is
    /// true, it has no body. The handler may use <see cref="Http2Stream.State"/> for its own object.
    /// </summary>
    void OnRequest(Http2Stream stream, Http2Headers headers, bool endStream);

    /// <summary>
    /// Called before the last headers are overwritten. A request that comes without this call has the same headers as
    /// the block before it.
    /// </summary>
    void OnHeadersExpiring()
    {
    }

    /// <summary>
    /// Called for the data of a DATA frame, without padding. It may be empty if <paramref name="endStream"/> is true.
    /// </summary>
    /// <returns>
    /// The number of bytes that have been consumed, normally <c>data.Length</c>. The client may replace them with new
    /// ones at once. Call <see cref="Http2Connection.ReturnCredit"/> when the rest of <paramref name="data"/> has been
    /// consumed.
    /// </returns>
    int OnData(Http2Stream stream, ReadOnlySpan<byte> data, bool endStream);

    /// <summary>Called when the request ends with trailers.</summary>
    void OnTrailers(Http2Stream stream, Http2Headers trailers);

    /// <summary>Called when the client resets an unanswered stream soon after it has opened it.</summary>
    ResetCost JudgeReset(Http2Stream stream) => ResetCost.Full;

    /// <summary>
    /// Called when the stream has ended: exactly once for each <see cref="OnRequest"/>, as the last call. The
    /// connection calls it from its own loop, never from within another call to the connection. Afterwards the stream
    /// object is reused.
    /// </summary>
    void OnClosed(Http2Stream stream, StreamEnd end, Http2ErrorCode code);

    /// <summary>
    /// Called when the queue of responses is half empty again after it was full; see <see
    /// cref="Http2Connection.IsSendQueueFull"/>.
    /// </summary>
    void OnSendQueueDrained();
}
