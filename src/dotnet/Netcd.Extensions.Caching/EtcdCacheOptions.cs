namespace Netcd.Extensions.Caching;

/// <summary>Options of an <see cref="EtcdCache"/>.</summary>
public sealed record EtcdCacheOptions
{
    /// <summary>The text before the key of each entry. It must not be empty.</summary>
    public string Prefix { get; init; } = "cache/";

    /// <summary>The service key of the client; null for the client without one.</summary>
    public object? ClientKey { get; init; }
}
