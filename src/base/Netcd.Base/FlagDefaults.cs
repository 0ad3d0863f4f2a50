namespace Netcd.Base;

/// <summary>
/// The defaults of etcd's flags that more than one project needs. The flag table and the options of the server's parts
/// both refer to them, so that a part that is used without flags behaves like the server. They are etcd's unless a
/// comment says otherwise.
/// </summary>
public static class FlagDefaults
{
    public const string ClientUrl = "http://localhost:2379";
    public const string PeerUrl = "http://localhost:2380";
    public const string ClusterToken = "etcd-cluster";

    /// <summary>The member that tools and proxies connect to.</summary>
    public const string Endpoint = "127.0.0.1:2379";

    /// <summary>The address that proxies listen on.</summary>
    public const string ProxyAddress = "127.0.0.1:23790";

    public const int SnapshotCount = 10_000;
    public const int SnapshotCatchUpEntries = 5_000;
    public const int SnapshotFilesMax = 5;
    public const int WalFilesMax = 5;

    /// <summary>
    /// A smaller database is scanned in a tenth of a second, and its damage is found before it serves.
    /// </summary>
    public const int CheckpointFromMegabytes = 32;

    /// <summary>The size of the database at which writes are rejected.</summary>
    public const long QuotaBytes = 2L * 1024 * 1024 * 1024;

    public const int RequestBytesMax = 1536 * 1024;

    /// <summary>
    /// The number of bytes by which a gRPC message may exceed the longest request. No flag sets this.
    /// </summary>
    public const int MessageOverheadBytes = 512 * 1024;

    public const int TransactionOperationsMax = 128;
    public const int LearnersMax = 1;
    public const int CompactionBatchRecords = 1000;
    public const int DefragmentFreePercent = 50;
    public const int DefragmentFreeMegabytes = 100;

    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan SimpleTokenLifetime = TimeSpan.FromMinutes(5);
    public static readonly TimeSpan KeepAliveMinTime = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan KeepAliveInterval = TimeSpan.FromHours(2);
    public static readonly TimeSpan KeepAliveTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The time without data after which a connection between members is closed.</summary>
    public static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan ApplyWarning = TimeSpan.FromMilliseconds(100);
    public static readonly TimeSpan RequestWarning = TimeSpan.FromMilliseconds(300);
    public static readonly TimeSpan CompactionHashCheckInterval = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan DowngradeCheckInterval = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan DefragmentInterval = TimeSpan.FromHours(1);
    public static readonly TimeSpan WatchProgressInterval = TimeSpan.FromMinutes(10);

    /// <summary>The longest time between two commits to the database file. etcd's is 100 ms.</summary>
    public static readonly TimeSpan BackendCommitInterval = TimeSpan.FromSeconds(2);

    /// <summary>The pause between two batches of a compaction. etcd's is 10 ms.</summary>
    public static readonly TimeSpan CompactionPause = TimeSpan.FromMilliseconds(1);

    /// <summary>--scrub-interval.</summary>
    public static readonly TimeSpan ScrubInterval = TimeSpan.FromHours(24);
}
