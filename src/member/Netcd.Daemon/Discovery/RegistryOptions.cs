using Netcd.Tls.Dialing;

namespace Netcd.Daemon.Discovery;

/// <summary>Options for connections to the discovery service (<c>--discovery-*</c>).</summary>
internal sealed record RegistryOptions
{
    /// <summary>The endpoints as <c>host:port</c>, optionally with a scheme that selects TLS or plaintext.</summary>
    public required IReadOnlyList<string> Endpoints { get; init; }

    /// <summary>Time limit for connecting; null for the framework's default.</summary>
    public TimeSpan? DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Interval of pings; null for none.</summary>
    public TimeSpan? KeepAliveTime { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>The options for endpoints with TLS. If null, endpoints without a scheme use plaintext.</summary>
    public TlsClient? Tls { get; init; }

    public string User { get; init; } = "";

    public string Password { get; init; } = "";
}
