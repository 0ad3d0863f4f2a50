namespace Netcd.Proxy.Kv;

/// <summary>The result of looking up a request in the cache.</summary>
internal enum CacheVerdict
{
    Miss,
    Hit,

    /// <summary>The requested revision was compacted through this proxy.</summary>
    Compacted,
}
