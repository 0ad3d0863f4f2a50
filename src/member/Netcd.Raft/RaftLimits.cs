namespace Netcd.Raft;

/// <summary>Limits of the state machine's own queues, with the reason for each.</summary>
internal static class RaftLimits
{
    /// <summary>
    /// Read index requests held until the new leader's first commit. Each follower has one request at a time and
    /// repeats it every half second, so this is far more than seven members need. Further requests are dropped; the
    /// follower sends them again.
    /// </summary>
    public const int PostponedReadsMax = 4096;

    /// <summary>Read index requests that wait for a quorum's confirmation. Seven members need far fewer.</summary>
    public const int WaitingReadsMax = 4096;

    /// <summary>
    /// Highest term of a message. No cluster reaches it, and a higher one would leave no terms for elections.
    /// </summary>
    public const ulong TermMax = long.MaxValue;

    /// <summary>Highest index of a message; leaves room for all entries that can follow.</summary>
    public const ulong IndexMax = long.MaxValue;

    /// <summary>Election timeouts without an acknowledgement after which a voter's disk counts as stalled.</summary>
    public const int StalledTimeouts = 3;

    /// <summary>Election timeouts after which a member that does not get its lost entries forces an election.</summary>
    public const ulong NewTermTimeouts = 11;
}
