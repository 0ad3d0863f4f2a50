using Netcd.Base;
using Netcd.Disk;
using Netcd.State.Directory.Files;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Wal;

namespace Netcd.State.Directory.Flags;

/// <summary>The settings with which a member or a tool opens a data directory. The defaults are etcd 3.6's.</summary>
public record DirectoryOptions
{
    public string Name { get; init; } = "";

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
    /// The members with which a member without a log starts, from <c>FormationPlanner</c>. If null, the initial
    /// cluster is used without asking anybody, so that this member cannot join a running cluster.
    /// </summary>
    public ClusterFormation? Formation { get; init; }

    /// <summary>--force-new-cluster: this member continues alone with its data.</summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>--heartbeat-interval: one tick.</summary>
    public TimeSpan TickInterval { get; init; } = FlagDefaults.HeartbeatInterval;

    /// <summary>--election-timeout in ticks.</summary>
    public int ElectionTicks { get; init; } =
        (int)(FlagDefaults.ElectionTimeout / FlagDefaults.HeartbeatInterval);

    /// <summary>--quota-backend-bytes; negative for none.</summary>
    public long QuotaBytes { get; init; } = FlagDefaults.QuotaBytes;

    /// <summary>--max-learners.</summary>
    public int LearnersMax { get; init; } = FlagDefaults.LearnersMax;

    /// <summary>
    /// --v2-deprecation=write-only-skip-check: start even if the snapshot or the log has keys of the version 2 API. The
    /// next snapshot drops them.
    /// </summary>
    public bool DropsV2Keys { get; init; }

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

    public BackendOptions Backend { get; init; } = new();

    public StoreOptions Store { get; init; } = new();

    public WalOptions Wal { get; init; } = WalOptions.Default;

    /// <summary>Feature LeaseCheckpoint.</summary>
    public bool LeaseCheckpoints { get; init; }

    /// <summary>Feature LeaseCheckpointPersist.</summary>
    public bool LeaseCheckpointsPersist { get; init; }

    /// <summary>--auth-token-ttl: how long a simple token lives unused.</summary>
    public TimeSpan SimpleTokenLifetime { get; init; } = FlagDefaults.SimpleTokenLifetime;

    public IDisk Disk { get; init; } = RealDisk.Instance;

    public TimeProvider Time { get; init; } = RealTime;

#pragma warning disable RS0030 // The default of what is injected.
    public static TimeProvider RealTime => TimeProvider.System;
#pragma warning restore RS0030

    /// <summary>The clock by which leases and simple tokens expire; null for <see cref="Time"/>.</summary>
    public TimeProvider? ExpiryTime { get; init; }

    /// <summary>
    /// Seed for the election timeouts; every member needs a different one. If null, it is derived from id and time.
    /// </summary>
    public ulong? Seed { get; init; }

    public IMemberLog? Log { get; init; }

    /// <summary>The URLs that are announced to peers (--initial-advertise-peer-urls).</summary>
    public IReadOnlyList<string> AdvertisePeerUrls { get; init; } = [];

    /// <summary>One election timeout.</summary>
    public TimeSpan ElectionTimeout => TickInterval * ElectionTicks;

    /// <summary>How long a request waits for its result: five seconds and two election timeouts.</summary>
    public TimeSpan RequestTimeout => RequestTimeoutFor(ElectionTimeout);

    public static TimeSpan RequestTimeoutFor(TimeSpan electionTimeout) =>
        TimeSpan.FromSeconds(5) + (electionTimeout * 2);

    /// <summary>Whether damage may lead to a quarantine. If not, it is fatal to one of several voters.</summary>
    public virtual bool MayQuarantine => false;

    /// <summary>For a tool that applies entries to a copy of the data, which needs no quota and no syncs.</summary>
    public static DirectoryOptions ForCopy(IDisk disk, DataLayout layout) => new()
    {
        DataDirectory = layout.Root,
        WalDirectory = layout.Wal,
        Disk = disk,
        QuotaBytes = -1,
        Backend = new BackendOptions { NoSync = true },
    };
}
