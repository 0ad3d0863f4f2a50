using Netcd.Base;

namespace Netcd.Offline.Backups;

/// <summary>
/// How to start a new cluster from a backup. The options are named after the flags of <c>snapshot restore</c>.
/// </summary>
public sealed record RestoreOptions
{
    public required string BackupPath { get; init; }

    public string Name { get; init; } = "default";

    /// <summary>Created if it is missing; an existing directory must be empty.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Must not exist; null for <c>member/wal</c> in the data directory.</summary>
    public string? WalDirectory { get; init; }

    public string InitialCluster { get; init; } = $"default={FlagDefaults.PeerUrl}";

    public string InitialClusterToken { get; init; } = FlagDefaults.ClusterToken;

    public string InitialAdvertisePeerUrls { get; init; } = FlagDefaults.PeerUrl;

    /// <summary>Whether to accept files without a hash at the end, and to ignore the hash if there is one.</summary>
    public bool SkipHashCheck { get; init; }

    /// <summary>Whether to accept a database whose records do not match their checksums.</summary>
    public bool AcceptsDamage { get; init; }

    /// <summary>Only written to the log; has no other effect.</summary>
    public ulong InitialMemoryMapSize { get; init; } = DefaultInitialMemoryMapSize;

    /// <summary>
    /// How much to increase the newest revision, so that clients of the old cluster never see it decrease. The new
    /// revision is also marked as compacted, so that watches and reads at revisions of the old cluster are refused.
    /// The term is raised too. With 0, none of this happens.
    /// </summary>
    public ulong BumpRevision { get; init; }

    /// <summary>Whether to remove the alarms, which name members of the old cluster.</summary>
    internal bool ClearsAlarms { get; init; }

    public const ulong DefaultInitialMemoryMapSize = 10UL << 30;
}
