namespace Netcd.Raft;

/// <summary>The result of an input.</summary>
public enum StepResult
{
    /// <summary>The input was handled, or ignored because it was stale.</summary>
    Accepted = 0,

    /// <summary>
    /// The proposal was dropped: there is no leader, a transfer is in progress, or this member was removed. etcd's
    /// text is "raft proposal dropped".
    /// </summary>
    ProposalDropped = 1,

    /// <summary>A message of a kind that only a member itself may produce came from the network.</summary>
    LocalMessage = 2,

    /// <summary>An answer from a member that is not in the configuration.</summary>
    UnknownPeer = 3,

    /// <summary>The message contradicts itself or the protocol. Nothing was changed.</summary>
    Malformed = 4,

    /// <summary>
    /// The leader counts on entries that this member has acknowledged and no longer has. It will not send them again,
    /// so the member must store <see cref="RaftNode.LostEntries"/> and end.
    /// </summary>
    LogLost = 5,
}
