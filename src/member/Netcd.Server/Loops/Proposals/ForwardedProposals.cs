using Netcd.Base;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Loops.Proposals;

/// <summary>
/// This member's proposals that were forwarded to the leader. If the leader's process is gone, and everything from its
/// term is applied, proposals that are still waiting were lost with it. They are refused in the same way as in etcd,
/// but without waiting for their timeout. A leader that may be alive could still pass them on. Part of
/// the raft loop.
/// </summary>
/// <param name="pending">Tells which proposals are unanswered.</param>
/// <param name="lostAfterTicks">The age from which a proposal no longer counts as on its way.</param>
internal sealed class ForwardedProposals(PendingTable pending, ulong lostAfterTicks)
{
    private readonly List<Batch> _batches = [];

    // At most so many messages and bytes are on their way. They are counted exactly only when a limit is reached.
    private int _messages;
    private long _bytes;
    private Term _started;
    private bool _answered;

    private bool IsBelowLimits =>
        _messages < MemberLimits.ForwardWindowMessages && _bytes < MemberLimits.ForwardWindowBytes;

    /// <summary>
    /// Whether another message may be forwarded now. The stream and the leader drop what they have no room for, and
    /// nobody repeats a proposal.
    /// </summary>
    internal bool HasRoom(Term term, ulong ticks)
    {
        if (IsBelowLimits)
        {
            return true;
        }

        Prune();
        (_messages, _bytes) = (0, 0);
        foreach (var batch in _batches)
        {
            if (batch.Term == term && ticks - batch.Tick <= lostAfterTicks)
            {
                _messages++;
                _bytes += batch.Bytes;
            }
        }

        return IsBelowLimits;
    }

    /// <summary>Notes proposals that were forwarded to the leader of a term in one message.</summary>
    internal void Add(MemberId leader, Term term, ulong ticks, ReadOnlySpan<RaftInput> inputs)
    {
        var ids = new ulong[inputs.Length];
        var bytes = 0L;
        for (var i = 0; i < ids.Length; i++)
        {
            ids[i] = inputs[i].RequestId;
            bytes += inputs[i].Data.Length;
        }

        _batches.Add(new Batch(leader, term, ticks, bytes, ids));
        _messages++;
        _bytes += bytes;
    }

    /// <summary>Handles the end of a member's process.</summary>
    internal void Gone(MemberId member)
    {
        foreach (var batch in _batches)
        {
            batch.IsLost |= batch.Leader == member;
        }

        Refuse();
    }

    /// <summary>Notes that everything from earlier terms is applied.</summary>
    internal void TermStarted(Term term)
    {
        _started = term > _started ? term : _started;
        Refuse();
    }

    /// <summary>Removes batches for which nobody waits any more.</summary>
    internal void Prune() => _batches.RemoveAll(IsOver);

    /// <summary>Whether a waiter was called since the last call of this.</summary>
    internal bool TakeAnswered()
    {
        var answered = _answered;
        _answered = false;
        return answered;
    }

    private bool IsOver(Batch batch)
    {
        foreach (var id in batch.Ids)
        {
            if (pending.Contains(id))
            {
                return false;
            }
        }

        return true;
    }

    private void Refuse()
    {
        foreach (var batch in _batches)
        {
            if (!batch.IsLost || batch.Term >= _started)
            {
                continue;
            }

            foreach (var id in batch.Ids)
            {
                if (pending.TryTake(id, out var request))
                {
                    pending.Refuse(request, Refusal.TimeoutLeaderFailed);
                    _answered = true;
                }
            }
        }

        Prune();
    }

    private sealed record Batch(MemberId Leader, Term Term, ulong Tick, long Bytes, ulong[] Ids)
    {
        internal bool IsLost { get; set; }
    }
}
