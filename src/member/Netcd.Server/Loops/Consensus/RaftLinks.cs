using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Elections;
using Netcd.Server.Loops.Applying;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Loops.Consensus;

/// <summary>Everything outside the raft loop that it talks to.</summary>
/// <param name="Inbox">Its inputs.</param>
/// <param name="Status">Shows its state to other threads.</param>
/// <param name="Pending">The proposals that wait for results.</param>
/// <param name="Intake">Limits the inputs from other members.</param>
/// <param name="Outbox">Takes messages to other members; null if there are none.</param>
/// <param name="Applier">Takes committed entries and snapshots.</param>
/// <param name="Observer">Hears of ticks and leaders.</param>
/// <param name="Rules">Judges changes of members.</param>
/// <param name="FlushAnswers">Sends the answers that waiters have collected on this thread.</param>
internal sealed record RaftLinks(
    LoopInbox<RaftInput> Inbox,
    MemberStatus Status,
    PendingTable Pending,
    PeerIntake Intake,
    PeerOutbox? Outbox,
    IApplier Applier,
    IRaftObserver Observer,
    IChangeRules Rules,
    Action FlushAnswers)
{
    /// <summary>Moves the lead when there is a reason.</summary>
    public HandOver? HandOver { get; init; }

    /// <summary>Knows which program the leader runs.</summary>
    public LeaderProgram? LeaderProgram { get; init; }

    /// <summary>Called once, in a write, when a log that had lost entries is complete and durable again.</summary>
    public Action? LogCompleted { get; init; }

    /// <summary>Called with the last entry of the log after <see cref="StepResult.LogLost"/>. It throws.</summary>
    public Action<LostEntries, LogIndex>? LogLost { get; init; }
}
