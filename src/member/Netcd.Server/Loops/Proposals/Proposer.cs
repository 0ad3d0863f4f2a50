using System.Runtime.InteropServices;
using Netcd.Base.Metrics;
using Netcd.Raft;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Loops.Proposals;

/// <summary>
/// Passes this member's requests to raft, in order. They wait here while there is no leader, while leadership is being
/// transferred, and while too much is on its way to the leader. A request whose caller has given up is never passed on,
/// because it could overwrite what that caller has written since. Part of the raft loop.
/// </summary>
internal sealed class Proposer(RaftNode node, PendingTable pending, ForwardedProposals forwarded, Counter failed)
{
    private readonly List<RaftInput> _waiting = [];
    private readonly List<RaftInput> _ofLeader = [];
    private readonly List<RaftInput> _batchInputs = [];
    private readonly List<ReadOnlyMemory<byte>> _batch = [];

    // So many of the first requests have waited before, and may have timed out.
    private int _held;
    private bool _answered;

    internal bool IsWaiting => _waiting.Count > 0;

    /// <summary>Whether requests wait only because a round takes no more.</summary>
    internal bool HasMore { get; private set; }

    internal void Add(in RaftInput input)
    {
        if (input.Kind == RaftInputKind.LeaderProposal)
        {
            _ofLeader.Add(input);
            return;
        }

        _waiting.Add(input);
        if (node.Leader.IsNone && pending.TrySetHeld(input.RequestId, true))
        {
            _held = _waiting.Count;
        }
    }

    /// <summary>Passes on as many requests as raft accepts now.</summary>
    internal void Propose(ulong ticks)
    {
        var isLeader = node.Role == RaftRole.Leader;
        var first = 0;
        HasMore = false;
        while (first < _waiting.Count && !HasMore
            && (isLeader || (!node.Leader.IsNone && forwarded.HasRoom(node.Term, ticks))))
        {
            var end = Collect(first, isLeader ? MemberLimits.RoundBytesMax : MemberLimits.ForwardedBytesMax);
            if (!TryProposeBatch())
            {
                break;
            }

            if (!isLeader)
            {
                forwarded.Add(node.Leader, node.Term, ticks, CollectionsMarshal.AsSpan(_batchInputs));
            }

            first = end;
            HasMore = isLeader && end < _waiting.Count;
        }

        _batchInputs.Clear();
        _waiting.RemoveRange(0, first);
        _held = _waiting.Count;
        if (_ofLeader.Count > 0)
        {
            ProposeAsLeader();
        }
    }

    /// <summary>Frees the memory of waiting requests that will never be passed on.</summary>
    internal void Prune()
    {
        _waiting.RemoveAll(input => IsOver(input, hasWaited: true));
        _held = _waiting.Count;
    }

    /// <summary>Whether a waiter was called since the last call of this.</summary>
    internal bool TakeAnswered()
    {
        var answered = _answered;
        _answered = false;
        return answered;
    }

    // Fills the batch with at least one request, if there is any, and returns the position after the last one.
    private int Collect(int first, long bytesMax)
    {
        _batchInputs.Clear();
        var inputs = CollectionsMarshal.AsSpan(_waiting);
        var (next, bytes) = (first, 0L);
        for (; next < inputs.Length && (bytes == 0 || bytes + inputs[next].Data.Length <= bytesMax); next++)
        {
            // A request either times out while it is held, or is passed on. The table's lock decides which.
            if (!IsOver(inputs[next], hasWaited: false)
                && (next >= _held || pending.TrySetHeld(inputs[next].RequestId, false)))
            {
                _batchInputs.Add(inputs[next]);
                bytes += inputs[next].Data.Length;
            }
        }

        return next;
    }

    private bool IsOver(in RaftInput input, bool hasWaited)
    {
        if (input.Waiter is not { IsAbandoned: true })
        {
            return hasWaited && !pending.Contains(input.RequestId);
        }

        if (TryRefuse(input, Refusal.Canceled))
        {
            failed.Increment();
        }

        return true;
    }

    // Raft accepts a batch completely or not at all.
    private bool TryProposeBatch()
    {
        foreach (ref readonly var input in CollectionsMarshal.AsSpan(_batchInputs))
        {
            _batch.Add(input.Data);
        }

        var isAccepted = _batch.Count == 0
            || node.Propose(CollectionsMarshal.AsSpan(_batch)) != StepResult.ProposalDropped;
        _batch.Clear();
        return isAccepted;
    }

    // Proposes requests that only the leader of one term may make. If they were forwarded to another leader, they could
    // undo what it has promised since.
    private void ProposeAsLeader()
    {
        foreach (var input in _ofLeader)
        {
            if (node.Role == RaftRole.Leader && node.Term == input.Term)
            {
                _batchInputs.Add(input);
            }
            else
            {
                TryRefuse(input, Refusal.NotLeader);
            }
        }

        if (!TryProposeBatch())
        {
            _batchInputs.ForEach(input => TryRefuse(input, Refusal.NotLeader));
        }

        _ofLeader.Clear();
        _batchInputs.Clear();
    }

    private bool TryRefuse(in RaftInput input, Refusal refusal)
    {
        if (!pending.TryTake(input.RequestId, out var request))
        {
            return false;
        }

        pending.Refuse(request, refusal);
        _answered = true;
        return true;
    }
}
