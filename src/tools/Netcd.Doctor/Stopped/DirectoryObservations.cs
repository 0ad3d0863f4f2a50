using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Stopped;

/// <summary>What was seen in the files of a stopped member. A part that could not be read is null or empty.</summary>
/// <param name="DataDirectory">The absolute path that was examined.</param>
/// <param name="WalDirectory">The absolute path of the log; null if it is in the data directory.</param>
public sealed record DirectoryObservations(string DataDirectory, string? WalDirectory = null)
{
    /// <summary>What prevents a start, or its trial; empty if the start succeeds.</summary>
    public IReadOnlyList<StartObstacle> Obstacles { get; init; } = [];

    /// <summary>Data directories above or below a path that is not one itself.</summary>
    public IReadOnlyList<string> NearbyDirectories { get; init; } = [];

    public ObservedLog? Log { get; init; }

    public ObservedDatabase? Database { get; init; }

    /// <summary>The state after the start; null if the start did not get that far.</summary>
    public StartedState? Started { get; init; }

    /// <summary>The members after the start, or else those in the database.</summary>
    public IReadOnlyList<ListedMember> Members { get; init; } = [];

    /// <summary>Empty if the cluster has no version yet.</summary>
    public string ClusterVersion { get; init; } = "";

    /// <summary>What the check of all pages and records has found; null if it did not run.</summary>
    public IReadOnlyList<string>? DatabaseProblems { get; init; }

    /// <summary>The errors for <c>.snap</c> files that the start skips.</summary>
    public IReadOnlyList<string> SkippedSnapshots { get; init; } = [];

    /// <summary>Where the listed voters differ from raft's.</summary>
    public IReadOnlyList<string> VoterDifferences { get; init; } = [];

    /// <summary>Null if the member's user is unknown, as when root owns everything.</summary>
    public ObservedAccess? Access { get; init; }

    /// <summary>The free space of the fuller one of the two directories' disks; null if it is unknown.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The fatal error that a member of netcd has left there; null if it has written anything since.</summary>
    public MemberError? LastError { get; init; }

    public bool HasTornWrite { get; init; }

    /// <summary>Damaged lengths in the log that the start corrects.</summary>
    public IReadOnlyList<string> WrongLengths { get; init; } = [];

    /// <summary>Why the log may lack entries that the member has acknowledged; null if nothing says so.</summary>
    public string? LostEntries { get; init; }
}

/// <param name="Applied">The last entry whose effects are in the file.</param>
/// <param name="StorageVersion">Null if the file has none, as before etcd 3.6.</param>
public sealed record ObservedDatabase(LogPosition Applied, string? StorageVersion = null);
