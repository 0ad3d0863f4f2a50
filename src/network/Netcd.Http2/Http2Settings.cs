using System.Diagnostics;

namespace Netcd.Http2;

/// <summary>Settings and limits of server connections. Immutable; all connections of a listener share them.</summary>
public sealed record Http2Settings
{
    /// <summary>
    /// Number of streams that a client may have open. It is advertised as given, but the server never accepts more than
    /// <see cref="Http2Limits.OpenStreamsMax"/>.
    /// </summary>
    public uint ConcurrentStreamsMax { get; init; } = uint.MaxValue;

    /// <summary>
    /// Receive window of each stream. At least 65 535, because clients rely on that until they have read our SETTINGS.
    /// </summary>
    public int StreamWindowBytes { get; init; } = 768 * 1024;

    /// <summary>Receive window of the connection; at least 65 535.</summary>
    public int ConnectionWindowBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// Maximum size of a request's header list, as defined by RFC 9113 section 6.5.2 (32 bytes are added for each
    /// field).
    /// </summary>
    public int HeaderListBytesMax { get; init; } = Http2Limits.HeaderListBytesMax;

    /// <summary>Size of the dynamic header table that the client may use.</summary>
    public int HeaderTableBytes { get; init; } = 4096;

    /// <summary>Number of timestamp units per second, like <see cref="TimeProvider.TimestampFrequency"/>.</summary>
    public long TimestampFrequency { get; init; } = Stopwatch.Frequency;

    /// <summary>A PING is sent if nothing was received from the client for this time; zero means never.</summary>
    public TimeSpan KeepaliveInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>The connection is closed if nothing is received within this time after the PING.</summary>
    public TimeSpan KeepaliveTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Minimum time between a client's PINGs; zero allows any.</summary>
    public TimeSpan KeepaliveMinTime { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Whether <see cref="KeepaliveMinTime"/> also applies to PINGs without an open stream. If false, their minimum is
    /// two hours.
    /// </summary>
    public bool KeepalivePermitWithoutStream { get; init; }

    /// <summary>Time limit for the client's preface and SETTINGS, from the first turn; zero means no limit.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>
    /// Number of unflushed output bytes at which no more input is processed. Bodies pause at half of it.
    /// </summary>
    public int OutputBytesMax { get; init; } = Http2Limits.OutputBytesMax;

    /// <summary>
    /// Size of the complete responses waiting for flow control at which <see cref="Http2Connection.IsSendQueueFull"/>
    /// becomes true.
    /// </summary>
    public int SendQueueBytesMax { get; init; } = Http2Limits.SendQueueBytesMax;
}
