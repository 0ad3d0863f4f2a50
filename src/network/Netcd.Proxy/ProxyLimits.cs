namespace Netcd.Proxy;

/// <summary>Limits of the proxies, each with its reason.</summary>
internal static class ProxyLimits
{
    /// <summary>
    /// How long a cached response is used, and so how long a change that bypasses the proxy can stay unnoticed.
    /// </summary>
    public static readonly TimeSpan CacheAgeMax = TimeSpan.FromSeconds(3);

    /// <summary>Maximum number of responses in the cache, as in etcd (cache.DefaultMaxEntries).</summary>
    public const int CacheEntriesMax = 2048;

    /// <summary>
    /// Maximum size of all cached responses. etcd has no such limit, but 2048 long responses could fill the memory.
    /// </summary>
    public const int CacheBytesMax = 64 * 1024 * 1024;

    /// <summary>Longer responses are not cached, because a few of them would displace all others.</summary>
    public const int CacheAnswerBytesMax = 1024 * 1024;

    /// <summary>
    /// Responses to longer requests are not cached, because each write compares its keys with those of all entries.
    /// </summary>
    public const int CacheRequestBytesMax = 2048;

    /// <summary>
    /// A transaction with more comparisons and operations clears the cache instead of searching it for each of them.
    /// This is enough for 128 comparisons and two branches of 128 operations, a member's default limits.
    /// </summary>
    public const int CacheTxnPartsMax = 3 * 128;

    /// <summary>
    /// Number of writes to remember. Before a response is cached, it is compared with those that happened while it was
    /// read.
    /// </summary>
    public const int CacheWritesRemembered = 1024;

    /// <summary>
    /// Maximum length of a message from a client. This is grpc-go's default, which etcd's proxy does not change.
    /// </summary>
    public const int ReceiveBytesMax = 4 * 1024 * 1024;

    /// <summary>Time limit for a member's metrics page. Further scrapes wait for it.</summary>
    public static readonly TimeSpan MetricsPageTime = TimeSpan.FromSeconds(30);

    /// <summary>A list with more keys is encoded by a worker.</summary>
    public const int BriefKeysMax = 1000;

    /// <summary>
    /// Maximum size of a call's headers. It is below a member's limit, so that every token can be passed on.
    /// </summary>
    public const int HeaderBytesMax = 60 * 1024;

    /// <summary>Number of bytes that may wait in a connection for a slow reader of a stream.</summary>
    public const int StreamQueueBytesMax = 1024 * 1024;

    /// <summary>
    /// Number of further responses with events that may wait for a slow reader of a watch stream, as in etcd. Beyond
    /// it, watchers are set aside until there is room again.
    /// </summary>
    public const int WatchResponsesMax = 1024;

    /// <summary>The same limit in bytes. etcd has none.</summary>
    public const int WatchBytesMax = 8 * 1024 * 1024;

    /// <summary>
    /// Maximum number of waiting requests in a watch stream, as at a member. One more may wait for each watcher, so
    /// that all can be canceled at once.
    /// </summary>
    public const int WatchRequestsMax = 64 * 1024;

    /// <summary>Maximum size of the waiting requests in a watch stream: 512 bytes for each of them.</summary>
    public const int WatchRequestBytesMax = 32 * 1024 * 1024;

    /// <summary>Maximum number of answers to create requests that wait for a slow reader of a watch stream.</summary>
    public const int WatchAnswersMax = 64 * 1024;

    /// <summary>A broadcast with this many watchers is not merged into another one (maxCoalesceReceivers).</summary>
    public const int MergedReceiversMax = 5;

    /// <summary>
    /// Number of a range's broadcasts that are tried for joining or merging. A client can make any number of them.
    /// </summary>
    public const int BroadcastsTriedMax = 16;

    /// <summary>Maximum number of leases that one stream keeps alive.</summary>
    public const int LeasesPerStreamMax = 256 * 1024;

    /// <summary>Maximum number of proxies under a resolver prefix that are remembered.</summary>
    public const int RegisteredProxiesMax = 4096;

    /// <summary>Maximum number of keys that a proxy owns at once. Each needs a watch at the members.</summary>
    public const int LeasedKeysMax = 4096;

    /// <summary>
    /// Maximum number of comparisons, and of operations in a branch, of a transaction that is answered from the owned
    /// keys, under their lock. This is the default of a member's --max-txn-ops.
    /// </summary>
    public const int LeasedTxnOperationsMax = 128;

    /// <summary>Maximum size of a member's metrics page that is passed on.</summary>
    public const int MetricsPageBytesMax = 64 * 1024 * 1024;
}
