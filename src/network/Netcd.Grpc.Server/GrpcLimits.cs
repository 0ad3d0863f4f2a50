using Netcd.Base;

namespace Netcd.Grpc.Server;

/// <summary>
/// Limits for clients, connections and calls. The defaults are etcd's. Where etcd relies on Go's runtime, they are our
/// own.
/// </summary>
public sealed record GrpcLimits
{
    /// <summary>
    /// Maximum length of a request message, also after decompression: <c>--max-request-bytes</c> plus 512 KiB.
    /// </summary>
    public int ReceiveBytesMax { get; init; } =
        FlagDefaults.RequestBytesMax + FlagDefaults.MessageOverheadBytes;

    /// <summary>Maximum number of open calls on a connection: <c>--max-concurrent-streams</c>.</summary>
    public uint StreamsPerConnectionMax { get; init; } = uint.MaxValue;

    /// <summary>
    /// Number of unanswered writes at which a connection's further ones wait. One client thus cannot fill the
    /// queues that all share, such as the 5,000 entries that may wait for the applier.
    /// </summary>
    public int RunningWritesMax { get; init; } = 2048;

    /// <summary>The same for the length of their requests.</summary>
    public int RunningWriteBytesMax { get; init; } = 8 * 1024 * 1024;

    /// <summary>Size of the writes that may wait like that in the whole host. Further ones are refused.</summary>
    public long HeldWriteBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>Size of one connection's unanswered long reads at which further ones are refused.</summary>
    public long KeptRequestBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// Number of unary calls of one connection that the client has given up, but whose handlers are still at work. Up
    /// to here, resets cost nothing: the client might have as many calls open.
    /// </summary>
    public int AbandonedCallsMax { get; init; } = Http2.Http2Limits.OpenStreamsMax;

    /// <summary>
    /// Number of bytes queued for a slow reader of one stream at which <see cref="StreamOut.TryWrite"/> returns false.
    /// </summary>
    public int StreamQueueBytesMax { get; init; } = 256 * 1024;

    /// <summary>
    /// Number of bytes waiting for the socket at which a connection stops reading requests and sending responses.
    /// </summary>
    public int ConnectionOutputBytesMax { get; init; } = 512 * 1024;

    /// <summary>
    /// Maximum size of a request's header fields after decompression. grpc-go allows 16 MiB; 64 KiB is ample.
    /// </summary>
    public int HeaderBytesMax { get; init; } = 64 * 1024;

    /// <summary>
    /// Maximum number of connections that have not completed the handshake or the preface. Beyond it, the oldest is
    /// closed.
    /// </summary>
    public int HalfOpenConnectionsMax { get; init; } = 4096;

    /// <summary>Time limit for a TLS handshake, as in etcd 3.6.14.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Time limit for a client to show its protocol and to complete the HTTP/2 preface.</summary>
    public TimeSpan PrefaceTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>Time limit for the headers of an HTTP/1.1 request. etcd allows 5 minutes.</summary>
    public TimeSpan RequestHeadersTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Maximum time between two requests on an HTTP/1.1 connection. Go's server closes no idle connection. An infinite
    /// timeout is not possible here, because Kestrel adds it to the current time: the sum overflows, and the connection
    /// is closed within a second.
    /// </summary>
    public TimeSpan HttpIdleTimeout { get; init; } = TimeSpan.FromDays(365);

    /// <summary>
    /// Minimum time between a client's pings: <c>--grpc-keepalive-min-time</c>. More frequent pings end the connection.
    /// </summary>
    public TimeSpan KeepAliveMinTime { get; init; } = FlagDefaults.KeepAliveMinTime;

    /// <summary>
    /// When the host stops, connections whose only open calls are endless ones, such as watches, are closed after this
    /// time.
    /// </summary>
    public TimeSpan EndlessCallsGrace { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The server pings a quiet connection at this interval: <c>--grpc-keepalive-interval</c>. Zero turns it off.
    /// </summary>
    public TimeSpan KeepAliveInterval { get; init; } = FlagDefaults.KeepAliveInterval;

    /// <summary>Time limit for the answer to such a ping: <c>--grpc-keepalive-timeout</c>.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = FlagDefaults.KeepAliveTimeout;

    /// <summary>Converts the flag's value to the interval to use. As in grpc-go, the minimum is one second.</summary>
    public static TimeSpan PingInterval(TimeSpan flag) =>
        flag > TimeSpan.Zero && flag < TimeSpan.FromSeconds(1) ? TimeSpan.FromSeconds(1) : flag;
}
