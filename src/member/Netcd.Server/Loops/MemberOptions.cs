using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Records;
using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Flags;
using Netcd.Store.Watch;

namespace Netcd.Server.Loops;

/// <summary>
/// Settings of a member. The defaults are those of etcd 3.6; docs/reference/configuration.md explains the flags.
/// </summary>
public sealed record MemberOptions : DirectoryOptions
{
    /// <summary>How long a member of a new cluster may take to check whether it was in that cluster before.</summary>
    public TimeSpan BootstrapTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The URLs that are announced to clients (--advertise-client-urls).</summary>
    public IReadOnlyList<string> AdvertiseClientUrls { get; init; } = [];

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

    /// <summary>--max-request-bytes, of an encoded proposal.</summary>
    public int RequestBytesMax { get; init; } = FlagDefaults.RequestBytesMax;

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

    /// <summary>--auto-repair: whether a member in quarantine fetches a database from its peers.</summary>
    public bool RepairsDatabase { get; init; } = true;

    public WatchHubOptions Watch { get; init; } = new();

    /// <summary>Feature PriorityRequest: revocations of leases are accepted while the applier is behind.</summary>
    public bool PrioritizesRevocations { get; init; }

    /// <summary>Runs the member's loops and its blocking work.</summary>
    public IRuntime Runtime { get; init; } = ThreadRuntime.Shared;

    /// <summary>Sends messages to other members; null if there are none.</summary>
    public IPeerTransport? Transport { get; init; }

    /// <summary>
    /// Sends requests to other members. Set whenever <see cref="Transport"/> is, and for joining a cluster.
    /// </summary>
    public IPeerClient? PeerClient { get; init; }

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
    /// one of the member's threads.
    /// </summary>
    public Action? OnReopen { get; init; }

    public override bool MayQuarantine => OnReopen is not null;

    /// <summary>
    /// Called by the applier with each committed entry before it is applied, also when the log is replayed. The
    /// simulator compares members and feeds its model with it.
    /// </summary>
    public Action<Entry>? OnApplying { get; init; }

    /// <summary>Is told of applied requests and their keys, for the access log; null for none.</summary>
    public IRequestObserver? RequestObserver { get; init; }

    /// <summary>The member's metrics. The object stays the same while the member runs.</summary>
    internal MemberMetrics Metrics { get; private init; } = new();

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
                LogSyncs = new LogSyncs(Time),
                CommitPhases = new PhaseTimer(
                    Time, metrics.CommitRebalanceSeconds, metrics.CommitSpillSeconds, metrics.CommitWriteSeconds),
            },
        };
    }
}
