namespace Netcd.State.Directory.States;

/// <summary>What a member is doing. docs/reference/states.md says what others see of each state.</summary>
public enum MemberState
{
    /// <summary>It looks for its cluster, or reads its files.</summary>
    Opening,

    /// <summary>It takes part in Raft, but has not yet caught up with a leader.</summary>
    Joining,

    /// <summary>Like <see cref="Joining"/>, but its log has lost entries, so no quorum can count on it.</summary>
    Abstaining,

    Serving,

    /// <summary>It is the only voter, and serves all but the damaged records.</summary>
    ServingWithDamage,

    /// <summary>It has served, and knows no leader now.</summary>
    Leaderless,

    /// <summary>It has found damage, and hands over the lead before it closes its database.</summary>
    EnteringQuarantine,

    /// <summary>It votes and stores the log, but has no database.</summary>
    Quarantined,

    /// <summary>It reads its files again, to go into quarantine or to leave it.</summary>
    Reopening,

    Removed,

    /// <summary>It hands over the lead, lets open calls finish, and closes its files.</summary>
    Stopping,

    /// <summary>It has met an error after which it must answer nobody.</summary>
    Failed,
}
