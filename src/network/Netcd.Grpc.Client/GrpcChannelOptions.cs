using System.Net;
using System.Net.Security;
using Netcd.Tls.Dialing;

namespace Netcd.Grpc.Client;

/// <summary>Connection options of a channel.</summary>
public sealed record GrpcChannelOptions
{
    /// <summary>Client certificate and trusted CAs for https; null for the system's CAs, and no certificate.</summary>
    public TlsClient? TlsClient { get; init; }

    /// <summary>Options for the framework's TLS. If set, it is used instead of <see cref="TlsClient"/>.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>
    /// The server's host name, if it is not the host in the address. The server's certificate must be valid for it. The
    /// framework uses this name and ignores <see cref="SslClientAuthenticationOptions.TargetHost"/>.
    /// </summary>
    public string? Authority { get; init; }

    /// <summary>Path of a Unix socket to connect to, instead of the address's host and port.</summary>
    public string? UnixPath { get; init; }

    /// <summary>A forward proxy that opens tunnels to the server; null for direct connections.</summary>
    public IWebProxy? Proxy { get; init; }

    /// <summary>Time limit for connecting, including the TLS handshake; null for the framework's default.</summary>
    public TimeSpan? ConnectTimeout { get; init; }

    /// <summary>
    /// A connection with open calls is pinged if nothing was received for this time; null means never.
    /// </summary>
    public TimeSpan? KeepAliveTime { get; init; }

    /// <summary>The connection is closed if a ping is not answered within this time.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Whether connections without open calls are pinged too.</summary>
    public bool PingsIdleConnections { get; init; }

    /// <summary>Maximum length of a message to send.</summary>
    public int SendBytesMax { get; init; } = int.MaxValue;

    /// <summary>Maximum length of a received message.</summary>
    public int ReceiveBytesMax { get; init; } = int.MaxValue;
}
