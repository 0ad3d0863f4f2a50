namespace Netcd.Server.Loops.Shared;

/// <summary>The cases of <see cref="RaftInput"/>.</summary>
internal enum RaftInputKind
{
    /// <summary>A request to propose.</summary>
    Proposal,

    /// <summary>A request that only the leader of one term may propose; never forwarded.</summary>
    LeaderProposal,

    /// <summary>A change of members to propose.</summary>
    ConfChangeProposal,

    /// <summary>A linearizable read that needs a read index.</summary>
    Read,

    /// <summary>One tick.</summary>
    Tick,

    /// <summary>Several steps of raft's time at once.</summary>
    AdvanceTicks,

    /// <summary>Starts an election now, unless there is a leader or this member is already a candidate.</summary>
    Campaign,

    /// <summary>The applier has applied a batch, and sometimes made the source of a snapshot.</summary>
    Applied,

    /// <summary>The log loop has completed a write.</summary>
    Written,

    /// <summary>The applier has validated a committed conf change: put it into force.</summary>
    ApplyConfChange,

    /// <summary>A message from another member.</summary>
    Message,

    /// <summary>A proposal that another member forwards.</summary>
    PeerProposal,

    /// <summary>A message to a member was not delivered.</summary>
    Unreachable,

    /// <summary>Everything before a term is applied.</summary>
    TermStarted,

    /// <summary>The process of a member is gone.</summary>
    Disconnected,

    /// <summary>The sending of a snapshot to a member ended.</summary>
    SnapshotSent,

    /// <summary>Entries that followers lack were read from the log's segments.</summary>
    EntriesFetched,

    /// <summary>Transfer leadership to a member.</summary>
    TransferLeader,

    /// <summary>Something has changed that may move the lead.</summary>
    LookAtLead,

    /// <summary>A request for raft's status.</summary>
    Status,
}
