using Netcd.Base;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// The part of the loops' state that other threads may read. Each value has one writer and is read atomically.
/// </summary>
internal sealed class MemberStatus
{
    private ulong _term;
    private ulong _appliedTerm;
    private ulong _leader;
    private ulong _committed;
    private ulong _withheld;
    private ulong _erased;
    private ulong _lastIndex;
    private ulong _lastTerm;
    private ulong _soleLeaderTerm;

    // The only voter may read without a read index once it has applied this entry. The highest index if it is none.
    private ulong _readFloor = ulong.MaxValue;
    private bool _hasLearners;
    private long _leaderSince;
    private long _lastTick;
    private bool _hasWaitingProposals;

    /// <summary>Written by the raft loop while it leads.</summary>
    internal LoggedRevocations Revocations { get; } = new();

    /// <summary>Written by the raft loop.</summary>
    internal Term Term
    {
        get => new(Volatile.Read(ref _term));
        set => Volatile.Write(ref _term, value.Value);
    }

    /// <summary>The term of the last entry that the store shows. Written by the applier, before it answers.</summary>
    internal Term AppliedTerm
    {
        get => new(Volatile.Read(ref _appliedTerm));
        set => Volatile.Write(ref _appliedTerm, value.Value);
    }

    /// <summary>Written by the raft loop.</summary>
    internal MemberId Leader
    {
        get => new(Volatile.Read(ref _leader));
        set => Volatile.Write(ref _leader, value.Value);
    }

    /// <summary>Written by the raft loop, before it sends the index to other members.</summary>
    internal LogIndex Committed
    {
        get => new(Volatile.Read(ref _committed));
        set
        {
            if (_hasLearners && value.Value > _readFloor)
            {
                Volatile.Write(ref _readFloor, value.Value);
            }

            Volatile.Write(ref _committed, value.Value);
        }
    }

    /// <summary>The last entry on disk. Written by the raft loop, when it hears of a write.</summary>
    internal (LogIndex Index, Term Term) LastEntry
    {
        get => (new LogIndex(Volatile.Read(ref _lastIndex)), new Term(Volatile.Read(ref _lastTerm)));
        set
        {
            Volatile.Write(ref _lastIndex, value.Index.Value);
            Volatile.Write(ref _lastTerm, value.Term.Value);
        }
    }

    /// <summary>A follower that lacks this entry gets a snapshot instead. Written by the applier.</summary>
    internal LogIndex Withheld
    {
        get => new(Volatile.Read(ref _withheld));
        set => Volatile.Write(ref _withheld, value.Value);
    }

    /// <summary>The same for an entry up to which the log is erased. Written by the one erasure that runs.</summary>
    internal LogIndex Erased
    {
        get => new(Volatile.Read(ref _erased));
        set => Volatile.Write(ref _erased, value.Value);
    }

    /// <summary>
    /// The term in which this member leads as the only voter, or zero. It is zero before another voter can take part:
    /// the raft loop clears it when it puts the change into force, and only then contacts the new member.
    /// </summary>
    internal Term SoleLeaderTerm => new(Volatile.Read(ref _soleLeaderTerm));

    /// <summary>Whether proposals wait, possibly until entries are applied. Written by the raft loop.</summary>
    internal bool HasWaitingProposals
    {
        get => Volatile.Read(ref _hasWaitingProposals);
        set => Volatile.Write(ref _hasWaitingProposals, value);
    }

    /// <summary>Timestamp at which the current leader became known. Written by the raft loop.</summary>
    internal long LeaderSince
    {
        get => Volatile.Read(ref _leaderSince);
        set => Volatile.Write(ref _leaderSince, value);
    }

    /// <summary>Timestamp of the raft loop's last tick. Written by the raft loop.</summary>
    internal long LastTick
    {
        get => Volatile.Read(ref _lastTick);
        set => Volatile.Write(ref _lastTick, value);
    }

    /// <summary>Called by the raft loop after each change of role or members, before it sends anything.</summary>
    /// <param name="term">The new <see cref="SoleLeaderTerm"/>.</param>
    /// <param name="last">The last entry of the log.</param>
    /// <param name="hasLearners">Whether other members receive entries.</param>
    internal void SetSoleLeader(Term term, LogIndex last, bool hasLearners)
    {
        _hasLearners = hasLearners;
        Volatile.Write(ref _readFloor, term == Term.Zero ? ulong.MaxValue : last.Value);
        Volatile.Write(ref _soleLeaderTerm, term.Value);
    }

    /// <summary>
    /// Whether a read of the store would be linearizable now. The only voter needs no confirmation that it leads, but
    /// it must have applied every entry that a client may have seen. Its own clients see only applied entries. Earlier
    /// leaders and removed members can have shown those that the log had when this member became the only voter. A
    /// learner can show any committed entry, and may even have been promoted by one of them.
    /// </summary>
    internal bool CanReadNow(LogIndex applied) => applied.Value >= Volatile.Read(ref _readFloor);
}
