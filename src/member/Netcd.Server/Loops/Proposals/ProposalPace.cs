using Netcd.Server.Loops.Persisting;

namespace Netcd.Server.Loops.Proposals;

/// <summary>
/// Holds proposals back while the log loop writes: for a moment, so that they form batches, or until the disk
/// has caught up. On a fast disk the write ends first, so each write gets one batch. Part of the raft loop.
/// </summary>
internal sealed class ProposalPace(PendingWrites writes, TimeProvider time)
{
    private readonly long _spacing = (long)(MemberLimits.ProposalSpacing.TotalSeconds * time.TimestampFrequency);

    // The timestamp from which the next batch may pass during a write.
    private long _nextAt = long.MinValue;
    private bool _isTimed;

    /// <summary>Whether proposals are held back. Further ones need not wake the raft loop.</summary>
    internal bool IsHolding { get; private set; }

    /// <summary>Decides whether the waiting proposals are passed on in this round.</summary>
    internal bool Admits(bool areWaiting, bool isLeader)
    {
        IsHolding = false;
        if (!areWaiting)
        {
            return true;
        }

        var now = time.GetTimestamp();

        // A follower whose disk hangs would get writes committed that it cannot answer.
        _isTimed = isLeader ? writes.Bytes < MemberLimits.UnwrittenProposalBytesMax : !writes.IsOverdue;
        IsHolding = writes.IsBusy && (!_isTimed || now < _nextAt);
        if (!IsHolding)
        {
            _nextAt = Math.Clamp(_nextAt, now - (MemberLimits.ProposalBurst * _spacing), now) + _spacing;
        }

        return !IsHolding;
    }

    /// <summary>Shortens the raft loop's sleep, so that it wakes when the held proposals are due.</summary>
    internal (int Reads, int Patience) Limit((int Reads, int Patience) turn)
    {
        var spacing = (int)MemberLimits.ProposalSpacing.TotalMilliseconds;
        return !writes.IsBusy ? (0, 0)
            : _isTimed && (turn.Patience == Timeout.Infinite || turn.Patience > spacing) ? (turn.Reads, spacing)
            : turn;
    }
}
