using Netcd.Raft;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Loops.Proposals;

/// <summary>
/// Passes this member's changes of members to raft, in order. While one is unapplied, raft would replace the next with
/// an empty entry, so that one waits here. If the members have changed in the meantime, its caller must check it again.
/// Part of the raft loop.
/// </summary>
internal sealed class ChangeProposer(
    RaftNode node, PendingTable pending, ForwardedProposals forwarded, IChangeRules rules)
{
    private readonly Queue<RaftInput> _waiting = new();

    internal bool IsWaiting => _waiting.Count > 0;

    internal void Add(in RaftInput input)
    {
        pending.TrySetHeld(input.RequestId, node.Leader.IsNone);
        _waiting.Enqueue(input);
    }

    /// <summary>Passes on as many changes as raft accepts now.</summary>
    internal void Propose(ulong ticks)
    {
        while (_waiting.TryPeek(out var input) && (!pending.Contains(input.RequestId) || TryPropose(input, ticks)))
        {
            _waiting.Dequeue();
        }
    }

    private bool TryPropose(in RaftInput input, ulong ticks)
    {
        if (node.Leader.IsNone || node.HasUnappliedChange)
        {
            return false;
        }

        if (!pending.TrySetHeld(input.RequestId, false))
        {
            return true;
        }

        if (!ChangeBasis.Holds(input.Data.Span, node.ConfState, rules.PeerUrlsOf(input.ConfChange.MemberId)))
        {
            if (pending.TryTake(input.RequestId, out var request))
            {
                ChangeWaiter.Outdated(request.Waiter);
            }

            return true;
        }

        if (node.ProposeConfChange(input.ConfChange, input.Data) == StepResult.ProposalDropped)
        {
            return false;
        }

        if (node.Role != RaftRole.Leader)
        {
            forwarded.Add(node.Leader, node.Term, ticks, [input]);
        }

        return true;
    }
}
