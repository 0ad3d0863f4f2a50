using Netcd.State.Directory.States;

namespace Netcd.Simulation.Running;

/// <summary>
/// The counts of a <see cref="Tally"/> that a long run must have. A change to the workload can put a state out of reach, and all seeds
/// would still pass.
/// </summary>
internal static class RareStates
{
    /// <summary>Each state occurs in at least one seed of about 300, so chance hides one in this many once in a million runs.</summary>
    public const int SeedsMin = 5000;

    public const string SoundAgain = "quarantines that end without a repair";
    public const string SecondDamage = "damages after a repair";
    public const string LongLife = "lives longer than a day";
    public const string OneSoundMember = "repairs from the only sound member";
    public const string DamagedOnlyVoter = "damaged values of the only voter";
    public const string UncheckedMajority = "majorities with the same unchecked damage";
    public const string TwoInQuarantine = "two members in quarantine";
    public const string LeaderInQuarantine = "leaders in quarantine";
    public const string ChangeInQuarantine = "changes of members in quarantine";
    public const string SnapshotInQuarantine = "snapshots that arrive in quarantine";
    public const string FailedDiskRestart = "restarts after a failure of the disk";
    public const string SteadyFaults = "faults that do not change";
    public const string YieldingJobs = "members whose jobs have yielded to the log";

    private static readonly string[] Required =
    [
        SoundAgain, SecondDamage, LongLife, OneSoundMember, DamagedOnlyVoter, UncheckedMajority, TwoInQuarantine, LeaderInQuarantine,
        ChangeInQuarantine, SnapshotInQuarantine, FailedDiskRestart, SteadyFaults, YieldingJobs,
        "repairs", "crashes planned in a repair", "unreadable blocks of databases", "damages beneath the cache", "flipped bits without checksums",
        "damaged old segments", "damaged last segments", "damaged snapshot files", "damaged lengths", "lost sectors", "checked votes after damage",
        "starts from a checkpoint during a compaction", "checkpoints spoiled", "entries that failed halfway", "voters on an empty disk",
        "clusters forced", "clusters recovered", "clusters restored",
        .. new[] { MemberState.Abstaining, MemberState.Leaderless, MemberState.ServingWithDamage, MemberState.Quarantined, MemberState.Removed }
            .Select(static state => $"state {state}"),
    ];

    /// <summary>Returns the states that never occurred, if there were enough seeds to expect them all.</summary>
    public static List<string> Missed(Tally tally) => tally[Tally.Seeds] < SeedsMin ? [] : [.. Required.Where(name => tally[name] == 0)];
}
