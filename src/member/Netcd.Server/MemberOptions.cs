using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Scheduling;
using Netcd.Server.Boot;
using Netcd.Server.Compaction;
using Netcd.Server.Corruption;
using Netcd.Server.Defragmenting;
using Netcd.Server.Observing;
using Netcd.Server.Opening;
using Netcd.Server.Peers;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Store.Watch;
using Netcd.Wal;

namespace Netcd.Server;

/// <summary>
/// Settings of a member. The defaults are those of etcd 3.6; docs/reference/configuration.md explains the flags.
/// </summary>
public sealed record MemberOptions
{
    public required string Name { get; init; }

    /// <summary>Absolute path; created if it is missing.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Absolute path of the log if it is not below the data directory (--wal-dir).</summary>
    public string? WalDirectory { get; init; }

    /// <summary>The members of a new cluster, including this one (--initial-cluster).</summary>
    public IReadOnlyList<InitialMember> InitialCluster { get; init; } = [];

    public string InitialClusterToken { get; init; } = FlagDefaults.ClusterToken;

    /// <summary>--start-marks-dir as an absolute path; null for none.</summary>
    public string? StartMarksDirectory { get; init; }

    /// <summary>--initial-cluster-state: true for <c>new</c>.</summary>
    public bool IsNewCluster { get; init; } = true;

    /// <summary>
    /// The members with which a member without a log starts, from <see cref="FormationPlanner"/>. If null, the initial
    /// cluster is used without asking anybody, so that this member cannot join a running cluster.
    /// </summary>
    public ClusterFormation? Formation { get; init; }

    /// <summary>How long a member of a new cluster may take to check whether it was in that cluster before.</summary>
    public TimeSpan BootstrapTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>--force-new-cluster: this member continues alone with its data.</summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>The URLs that are announced to clients (--advertise-client-urls).</summary>
    public IReadOnlyList<string> AdvertiseClientUrls { get; init; } = [];

    /// <summary>--heartbeat-interval: one tick.</summary>
    public TimeSpan TickInterval { get; init; } = FlagDefaults.HeartbeatInterval;

    /// <summary>--election-timeout in ticks.</summary>
    public int ElectionTicks { get; init; } =
        (int)(FlagDefaults.ElectionTimeout / FlagDefaults.HeartbeatInterval);

    public bool PreVote { get; init; } = true;

    /// <summary>--initial-election-tick-advance: the first election timeout after a start is shortened.</summary>
    public bool InitialElectionTickAdvance { get; init; } = true;

    /// <summary>Entries applied between two snapshots on disk.</summary>
    public ulong SnapshotCount { get; init; } = FlagDefaults.SnapshotCount;

    /// <summary>
    /// Minimum time between two snapshots on disk. Each of them commits the backend; with hundreds of thousands of
    /// entries per second, the number of entries alone would require dozens of snapshots per second. The entries to be
    /// replayed stay within about a second of writes.
    /// </summary>
    public TimeSpan SnapshotIntervalMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Entries kept in memory behind a snapshot.</summary>
    public ulong SnapshotCatchUpEntries { get; init; } = FlagDefaults.SnapshotCatchUpEntries;

    /// <summary>
    /// Number of earlier entries that followers can still get, read back from the log's segments, so that a short
    /// absence does not require a snapshot.
    /// </summary>
    public ulong CatchUpEntriesOnDisk { get; init; }

    /// <summary>Maximum size of the entries kept in memory, regardless of their number.</summary>
    public long RaftLogBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>Files kept when purging; 0 for all.</summary>
    public int SnapshotFilesMax { get; init; } = FlagDefaults.SnapshotFilesMax;

    /// <inheritdoc cref="SnapshotFilesMax"/>
    public int WalFilesMax { get; init; } = FlagDefaults.WalFilesMax;

    /// <summary>--quota-backend-bytes; negative for none.</summary>
    public long QuotaBytes { get; init; } = FlagDefaults.QuotaBytes;

    /// <summary>--max-request-bytes, of an encoded proposal.</summary>
    public int RequestBytesMax { get; init; } = FlagDefaults.RequestBytesMax;

    /// <summary>--max-learners.</summary>
    public int LearnersMax { get; init; } = FlagDefaults.LearnersMax;

    /// <summary>--leader-priority: the lead moves to a voter with a higher one.</summary>
    public int LeaderPriority { get; init; }

    /// <summary>--strict-reconfig-check.</summary>
    public bool StrictReconfigCheck { get; init; } = true;

    /// <summary>
    /// The highest cluster version to which this member raises the cluster, such as <c>3.7.0</c>. With 3.5, Go etcd 3.5
    /// can still read the data directory, so that you can go back to it. A version that the cluster already has is
    /// kept.
    /// </summary>
    public string MaxClusterVersion { get; init; } = "3.5.0";

    /// <summary>
    /// --v2-deprecation=write-only-skip-check: start even if the snapshot or the log has keys of the version 2 API. The
    /// next snapshot drops them.
    /// </summary>
    public bool DropsV2Keys { get; init; }

    /// <summary>Settings for comparing data with other members.</summary>
    public CorruptionOptions Corruption { get; init; } = new();

    /// <summary>--downgrade-check-time: between looks whether a downgrade is over; zero for never.</summary>
    public TimeSpan DowngradeCheckInterval { get; init; } = FlagDefaults.DowngradeCheckInterval;

    /// <summary>--auto-compaction-mode and --auto-compaction-retention.</summary>
    public AutoCompactionOptions AutoCompaction { get; init; } = new();

    /// <summary>--auto-defrag and its settings; null if it is off.</summary>
    public DefragmentRule? AutoDefragment { get; init; }

    /// <summary>--warning-apply-duration: entries that take longer are logged.</summary>
    public TimeSpan ApplyWarning { get; init; } = FlagDefaults.ApplyWarning;

    /// <summary>
    /// --bootstrap-defrag-threshold-megabytes: defragment at startup if it frees this much; 0 for never.
    /// </summary>
    public long DefragmentAtStartBytes { get; init; }

    /// <summary>
    /// --index-checkpoint-threshold-megabytes: the size from which a database gets checkpoints; negative for never.
    /// </summary>
    public long CheckpointFromBytes { get; init; } = (long)FlagDefaults.CheckpointFromMegabytes << 20;

    /// <summary>--scrub-interval: between two checks of the database and the log; zero for none.</summary>
    public TimeSpan ScrubInterval { get; init; } = FlagDefaults.ScrubInterval;

    /// <summary>--auto-repair: whether a member in quarantine fetches a database from its peers.</summary>
    public bool RepairsDatabase { get; init; } = true;

    public BackendOptions Backend { get; init; } = new();

    public StoreOptions Store { get; init; } = new();

    public WalOptions Wal { get; init; } = WalOptions.Default;

    public WatchHubOptions Watch { get; init; } = new();

    /// <summary>Feature LeaseCheckpoint.</summary>
    public bool LeaseCheckpoints { get; init; }

    /// <summary>Feature LeaseCheckpointPersist.</summary>
    public bool LeaseCheckpointsPersist { get; init; }

    /// <summary>Feature PriorityRequest: revocations of leases are accepted while the applier is behind.</summary>
    public bool PrioritizesRevocations { get; init; }

    /// <summary>--auth-token-ttl: how long a simple token lives unused.</summary>
    public TimeSpan SimpleTokenLifetime { get; init; } = FlagDefaults.SimpleTokenLifetime;

    public IDisk Disk { get; init; } = RealDisk.Instance;

    public TimeProvider Time { get; init; } = RealTime;

#pragma warning disable RS0030 // The default of what is injected.
    internal static TimeProvider RealTime => TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>Runs the member's loops and its blocking work.</summary>
    public IRuntime Runtime { get; init; } = ThreadRuntime.Shared;

    /// <summary>The clock by which leases and simple tokens expire; null for <see cref="Time"/>.</summary>
    public TimeProvider? ExpiryTime { get; init; }

    /// <summary>
    /// Seed for the election timeouts; every member needs a different one. If null, it is derived from id and time.
    /// </summary>
    public ulong? Seed { get; init; }

    public IMemberLog? Log { get; init; }

    /// <summary>Sends messages to other members; null if there are none.</summary>
    public IPeerTransport? Transport { get; init; }

    /// <summary>
    /// Sends requests to other members. Set whenever <see cref="Transport"/> is, and for joining a cluster.
    /// </summary>
    public IPeerClient? PeerClient { get; init; }

    /// <summary>The URLs that are announced to peers (--initial-advertise-peer-urls).</summary>
    public IReadOnlyList<string> AdvertisePeerUrls { get; init; } = [];

    /// <summary>
    /// Called with the failure that stopped the member (a failed sync, damaged data, a violated invariant). The process
    /// must end without answering anybody. Called once, on one of the member's threads.
    /// </summary>
    public Action<Exception>? OnFatal { get; init; }

    /// <summary>
    /// Called when this member was permanently removed from its cluster. The process must stop it in order and end, as
    /// after a signal; the data directory is of no more use. Called once, on one of the member's threads.
    /// </summary>
    public Action? OnRemoved { get; init; }

    /// <summary>
    /// Called when the member must be closed and opened again: to go into quarantine, and to leave it. Called once, on
    /// one of the member's threads. Without it, damage to the database of one of several voters is fatal.
    /// </summary>
    public Action? OnReopen { get; init; }

    /// <summary>
    /// Called by the applier with each committed entry before it is applied, also when the log is replayed. The
    /// simulator compares members and feeds its model with it.
    /// </summary>
    public Action<Entry>? OnApplying { get; init; }

    /// <summary>Is told of applied requests and their keys, for the access log; null for none.</summary>
    public IRequestObserver? RequestObserver { get; init; }

    /// <summary>The member's metrics. The object stays the same while the member runs.</summary>
    internal MemberMetrics Metrics { get; private init; } = new();

    /// <summary>One election timeout.</summary>
    public TimeSpan ElectionTimeout => TickInterval * ElectionTicks;

    /// <summary>Returns these options with a log and a backend that record how long they take.</summary>
    internal MemberOptions WithMetrics()
    {
        var metrics = new MemberMetrics();
        return this with
        {
            Metrics = metrics,
            Wal = Wal with { Observer = new LogMetrics(metrics), Time = Time },
            Watch = Watch with { Runtime = Runtime },
            Store = Store with { Scanning = StartReport.ScanProgress(Log, Time) },
            Backend = Backend with
            {
                Runtime = Runtime,
                CommitPhases = new PhaseTimer(
                    Time, metrics.CommitRebalanceSeconds, metrics.CommitSpillSeconds, metrics.CommitWriteSeconds),
            },
        };
    }

    /// <summary>How long a request waits for its result: five seconds and two election timeouts.</summary>
    public TimeSpan RequestTimeout => RequestTimeoutFor(ElectionTimeout);

    public static TimeSpan RequestTimeoutFor(TimeSpan electionTimeout) =>
        MemberLimits.RequestTimeoutBase + (electionTimeout * 2);
}
