namespace Netcd.Raft.Quorum;

/// <summary>The state of a vote.</summary>
internal enum VoteResult
{
    /// <summary>The outcome depends on further votes.</summary>
    Pending = 0,

    /// <summary>A quorum can no longer be reached.</summary>
    Lost = 1,

    /// <summary>A quorum has granted its votes.</summary>
    Won = 2,
}
