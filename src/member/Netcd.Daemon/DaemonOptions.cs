using System.Security.Authentication;
using Netcd.Base;
using Netcd.Daemon.Flags;
using Netcd.Daemon.Logging;
using Netcd.Server.Loops;
using Netcd.Tls.Serving;

namespace Netcd.Daemon;

/// <summary>
/// The server's settings with their types. Only this class and those of <see cref="Discovery"/> and
/// <see cref="LogOptions"/> read flags by name. If a flag's value 0 stands for a default, the property returns that
/// default.
/// </summary>
internal sealed class DaemonOptions
{
    // A compaction takes memory for a whole batch, and writes wait for it.
    private const int CompactionBatchRecordsMax = 100_000;

    // etcd raises shorter intervals to this.
    private static readonly TimeSpan WatchProgressIntervalMin = TimeSpan.FromMilliseconds(100);

    // A timer with a period below one millisecond fires only once.
    private static readonly TimeSpan BackendCommitIntervalMin = TimeSpan.FromMilliseconds(1);

    private readonly FlagValues _values;

    public DaemonOptions(FlagValues values)
    {
        _values = values;
        Name = values.Text("name");
        DataDirectory = values.Text("data-dir") is { Length: > 0 } directory ? directory : $"{Name}.etcd";
        ListenClientUrls = values.Urls("listen-client-urls");
        ListenClientHttpUrls = values.Urls("listen-client-http-urls");
        ListenPeerUrls = values.Urls("listen-peer-urls");
        ListenMetricsUrls = values.Urls("listen-metrics-urls");
        AdvertiseClientUrls = values.Urls("advertise-client-urls");
        AdvertisePeerUrls = values.Urls("initial-advertise-peer-urls");
        Discovery = new DiscoveryOptions(values);

        // As in etcd, the default follows the member's name and URLs even if the user has written it out.
        var cluster = values.Text("initial-cluster");
        var isDefault = !values.IsGiven("initial-cluster")
            || (Name != "default" && cluster == $"default={FlagDefaults.PeerUrl}");
        InitialCluster = !isDefault ? cluster
            : Discovery.IsUsed ? ""
            : string.Join(',', AdvertisePeerUrls.Select(url => $"{Name}={url}"));
        Gates = FeatureGates.Of(values);
    }

    /// <summary>The names of the flags that the user has set, in ordinal order.</summary>
    public IEnumerable<string> GivenFlags => _values.Given;

    public string Name { get; }

    /// <summary>The data directory; <c>NAME.etcd</c> by default. It may be relative to the working directory.</summary>
    public string DataDirectory { get; }

    public bool HasDataDirectory => _values.Text("data-dir").Length > 0;

    /// <summary>The directory of the write-ahead log; empty if it is below the data directory.</summary>
    public string WalDirectory => _values.Text("wal-dir");

    public IReadOnlyList<EtcdUrl> ListenClientUrls { get; }

    public IReadOnlyList<EtcdUrl> ListenClientHttpUrls { get; }

    public IReadOnlyList<EtcdUrl> ListenPeerUrls { get; }

    public IReadOnlyList<EtcdUrl> ListenMetricsUrls { get; }

    public IReadOnlyList<EtcdUrl> AdvertiseClientUrls { get; }

    public IReadOnlyList<EtcdUrl> AdvertisePeerUrls { get; }

    public bool ReusesPort => _values.Bool("socket-reuse-port");

    public bool ReusesAddress => _values.Bool("socket-reuse-address");

    /// <summary>The initial members as <c>name=url</c> pairs; empty if a discovery service provides them.</summary>
    public string InitialCluster { get; }

    /// <summary><c>new</c> or <c>existing</c>.</summary>
    public string InitialClusterState => _values.Text("initial-cluster-state");

    public string InitialClusterToken => _values.Text("initial-cluster-token");

    public string StartMarksDirectory => _values.Text("start-marks-dir");

    public DiscoveryOptions Discovery { get; }

    public bool ForceNewCluster => _values.Bool("force-new-cluster");

    public IReadOnlyDictionary<string, bool> Gates { get; }

    public TimeSpan HeartbeatInterval => TimeSpan.FromMilliseconds(_values.UInt64("heartbeat-interval"));

    public TimeSpan ElectionTimeout => TimeSpan.FromMilliseconds(_values.UInt64("election-timeout"));

    public bool InitialElectionTickAdvance => _values.Bool("initial-election-tick-advance");

    public bool PreVote => _values.Bool("pre-vote");

    public bool StrictReconfigCheck => _values.Bool("strict-reconfig-check");

    public long LearnersMax => _values.Int64("max-learners");

    public string KeyLimits => _values.Text("key-limits");

    public int LeaderPriority => (int)Math.Clamp(_values.Int64("leader-priority"), int.MinValue, int.MaxValue);

    /// <summary>From <c>3.4</c> to <c>3.7</c>.</summary>
    public string MaxClusterVersion => _values.Text("max-cluster-version");

    public string V2Deprecation => _values.Text("v2-deprecation");

    public TimeSpan PeerReadTimeout => Max(_values.Timeout("raft-read-timeout"), FlagDefaults.PeerTimeout);

    public TimeSpan PeerWriteTimeout => Max(_values.Timeout("raft-write-timeout"), FlagDefaults.PeerTimeout);

    public ulong SnapshotCount => _values.UInt64("snapshot-count") is > 0 and var count
        ? count
        : FlagDefaults.SnapshotCount;

    /// <summary>The number of entries that followers can catch up on from memory.</summary>
    public long SnapshotCatchUpEntries => _values.Int64("snapshot-catchup-entries");

    /// <summary>
    /// The number of entries that followers can catch up on in addition to those kept in memory. etcd deletes old
    /// entries only when it makes a snapshot, by default every 100,000 entries in etcd 3.5.
    /// </summary>
    public ulong CatchUpEntriesOnDisk =>
        _values.IsGiven("snapshot-count") && _values.UInt64("snapshot-count") is > 0 and var count ? count : 100_000;

    public ulong SnapshotFilesMax => _values.UInt64("max-snapshots");

    public ulong WalFilesMax => _values.UInt64("max-wals");

    public bool NoSync => _values.Bool("unsafe-no-fsync");

    /// <summary>The backend quota in bytes; negative if there is none.</summary>
    public long QuotaBytes => _values.Int64("quota-backend-bytes") is not 0 and var bytes
        ? bytes
        : FlagDefaults.QuotaBytes;

    public bool LocksMemory => _values.Bool("memory-mlock");

    public TimeSpan BackendCommitInterval => _values.Timeout("backend-batch-interval") is var interval
        && interval > TimeSpan.Zero ? Max(interval, BackendCommitIntervalMin) : FlagDefaults.BackendCommitInterval;

    /// <summary>The number of new revisions after which the backend commits before the interval ends.</summary>
    public int BackendCommitRevisions => _values.Int64("backend-batch-limit") is > 0 and var limit
        ? (int)Math.Min(limit, int.MaxValue)
        : int.MaxValue;

    public long DefragmentAtStartBytes => _values.Int64("bootstrap-defrag-threshold-megabytes") * 1024 * 1024;

    public TimeSpan ScrubInterval => _values.Duration("scrub-interval");

    public bool RepairsDatabase => _values.Bool("auto-repair");

    /// <summary>Null without <c>--auto-defrag</c>.</summary>
    public DefragmentRule? AutoDefragment => !_values.Bool("auto-defrag") ? null : new()
    {
        FreePercent = (int)_values.UInt64("auto-defrag-free-percent"),
        FreeBytes = (long)Math.Min(_values.UInt64("auto-defrag-free-megabytes"), int.MaxValue) << 20,
        Window = DailyWindow.TryParse(_values.Text("auto-defrag-window"), out var window) ? window : default,
        Interval = _values.Duration("auto-defrag-interval"),
    };

    /// <summary>Negative if there are no checkpoints.</summary>
    public long CheckpointFromBytes =>
        Math.Clamp(_values.Int64("index-checkpoint-threshold-megabytes"), -1, int.MaxValue) * 1024 * 1024;

    /// <summary><c>periodic</c> or <c>revision</c>.</summary>
    public string AutoCompactionMode => _values.Text("auto-compaction-mode");

    public string AutoCompactionRetention => _values.Text("auto-compaction-retention");

    public int CompactionBatchRecords => _values.Int64("compaction-batch-limit") is > 0 and var limit
        ? (int)Math.Min(limit, CompactionBatchRecordsMax)
        : FlagDefaults.CompactionBatchRecords;

    public TimeSpan CompactionPause => _values.Duration("compaction-sleep-interval") is var pause
        && pause > TimeSpan.Zero ? pause : FlagDefaults.CompactionPause;

    public TimeSpan CorruptionCheckInterval => _values.Duration("corrupt-check-time");

    public TimeSpan CompactionHashCheckInterval => _values.Duration("compact-hash-check-time");

    public TimeSpan DowngradeCheckInterval => _values.Duration("downgrade-check-time");

    public TimeSpan WatchProgressInterval => _values.Duration("watch-progress-notify-interval") is var interval
        && interval == TimeSpan.Zero ? FlagDefaults.WatchProgressInterval : Max(interval, WatchProgressIntervalMin);

    public int MaxRequestBytes => (int)Math.Min(_values.UInt64("max-request-bytes"), int.MaxValue / 2);

    /// <summary>The longest gRPC message that a client may send.</summary>
    public int MaxMessageBytes => MaxRequestBytes + FlagDefaults.MessageOverheadBytes;

    public int MaxTxnOps => (int)Math.Min(_values.UInt64("max-txn-ops"), int.MaxValue);

    public ulong MaxConcurrentStreams => _values.UInt64("max-concurrent-streams");

    public TimeSpan KeepAliveMinTime => _values.Duration("grpc-keepalive-min-time");

    public TimeSpan KeepAliveInterval => _values.Duration("grpc-keepalive-interval");

    public TimeSpan KeepAliveTimeout => _values.Duration("grpc-keepalive-timeout");

    public bool GatewayEnabled => _values.Bool("enable-grpc-gateway");

    public IReadOnlyList<string> Origins => _values.Words("cors");

    public IReadOnlyList<string> HostWhitelist => _values.Words("host-whitelist");

    public string AuthToken => _values.Text("auth-token");

    public TimeSpan SimpleTokenLifetime => _values.UInt64("auth-token-ttl") is > 0 and var seconds
        ? TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue))
        : FlagDefaults.SimpleTokenLifetime;

    public ulong BcryptCost => _values.UInt64("bcrypt-cost");

    /// <summary>The TLS options of the listeners for clients that are set by flags.</summary>
    public TlsServerOptions ClientTls => new()
    {
        CertFile = _values.Text("cert-file"),
        KeyFile = _values.Text("key-file"),
        TrustedCAFile = _values.Text("trusted-ca-file"),
        ClientCertAuth = _values.Bool("client-cert-auth"),
        CrlFile = _values.Text("client-crl-file"),
        AllowedHostnames = _values.Words("client-cert-allowed-hostname"),
        CipherSuites = _values.Words("cipher-suites"),
        MinVersion = TlsVersion("tls-min-version"),
        MaxVersion = TlsVersion("tls-max-version"),
    };

    public bool ClientAutoTls => _values.Bool("auto-tls");

    /// <summary>The TLS options of the listeners for other members that are set by flags.</summary>
    public TlsServerOptions PeerTls => new()
    {
        CertFile = _values.Text("peer-cert-file"),
        KeyFile = _values.Text("peer-key-file"),
        TrustedCAFile = _values.Text("peer-trusted-ca-file"),
        ClientCertAuth = _values.Bool("peer-client-cert-auth"),
        CrlFile = _values.Text("peer-crl-file"),
        AllowedCommonNames = _values.Words("peer-cert-allowed-cn"),
        AllowedHostnames = _values.Words("peer-cert-allowed-hostname"),
        CipherSuites = _values.Words("cipher-suites"),
        MinVersion = TlsVersion("tls-min-version"),
        MaxVersion = TlsVersion("tls-max-version"),
    };

    public bool SkipsPeerSan => _values.Bool("peer-skip-client-san-verification");

    public bool PeerAutoTls => _values.Bool("peer-auto-tls");

    /// <summary>The certificate for connections to other members; empty to use that of the listeners.</summary>
    public string PeerClientCertFile => _values.Text("peer-client-cert-file");

    public string PeerClientKeyFile => _values.Text("peer-client-key-file");

    public ulong SelfSignedCertValidity => _values.UInt64("self-signed-cert-validity");

    /// <summary>Empty for none.</summary>
    public string AccessLog => _values.Text("access-log");

    public LogRotation AccessLogRotation => new()
    {
        MaxSize = (int)Math.Min(_values.UInt64("access-log-max-megabytes"), int.MaxValue),
        MaxBackups = (int)Math.Min(_values.UInt64("access-log-max-files"), int.MaxValue),
    };

    public TimeSpan ApplyWarning => _values.Duration("warning-apply-duration");

    public TimeSpan RequestWarning => _values.Duration("warning-unary-request-duration") is var limit
        && limit > TimeSpan.Zero ? limit : FlagDefaults.RequestWarning;

    /// <summary>Whether to serve profiles. The log level <c>debug</c> also enables them.</summary>
    public bool ProfilesEnabled => _values.Bool("enable-pprof") || _values.Text("log-level") == "debug";

    public bool HasExtensiveMetrics => _values.Text("metrics") == "extensive";

    public bool TracingEnabled => _values.Bool("enable-distributed-tracing");

    public string TracingAddress => _values.Text("distributed-tracing-address");

    public string TracingServiceName => _values.Text("distributed-tracing-service-name");

    public string TracingInstanceId => _values.Text("distributed-tracing-instance-id");

    public long TracesPerMillion => _values.Int64("distributed-tracing-sampling-rate");

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private SslProtocols TlsVersion(string flag) => _values.Text(flag) switch
    {
        "TLS1.2" => SslProtocols.Tls12,
        "TLS1.3" => SslProtocols.Tls13,
        _ => SslProtocols.None,
    };
}
