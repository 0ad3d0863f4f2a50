using Netcd.Http2;

namespace Netcd.Load.Connections;

/// <summary>
/// Receives the responses of a client connection. Spans and headers are valid only until the method returns.
/// </summary>
internal interface IHttp2ClientHandler
{
    /// <summary>
    /// Called for response headers, and for trailers if <paramref name="endStream"/> is true. A trailers-only response
    /// calls it once for both.
    /// </summary>
    void OnHeaders(int streamId, Http2Headers headers, bool endStream);

    void OnData(int streamId, ReadOnlySpan<byte> data, bool endStream);

    void OnReset(int streamId, Http2ErrorCode code);

    void OnGoAway(int lastStreamId, Http2ErrorCode code, ReadOnlySpan<byte> debugData);
}
