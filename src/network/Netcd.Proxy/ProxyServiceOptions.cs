namespace Netcd.Proxy;

/// <summary>Options of a grpc-proxy.</summary>
internal sealed record ProxyServiceOptions
{
    /// <summary>Prefix of all keys; empty for none.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>The proxy's own address for clients. If it is empty, the real members are listed.</summary>
    public string AdvertisedUrl { get; init; } = "";

    /// <summary>Prefix under which proxies are registered; empty for none.</summary>
    public string ResolverPrefix { get; init; } = "";

    public int ResolverTtlSeconds { get; init; }

    /// <summary>Whether serializable reads must never go back in time.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Prefix of the keys that record which proxy owns other keys; empty for none.</summary>
    public string LeasingPrefix { get; init; } = "";
}
