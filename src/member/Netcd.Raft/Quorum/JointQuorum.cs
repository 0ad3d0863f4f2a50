namespace Netcd.Raft.Quorum;

/// <summary>
/// Decisions that need a majority of the incoming voters and, during a change of several members, also a majority of
/// the outgoing voters (thesis, section 4.3). At other times the outgoing set is empty.
/// </summary>
internal readonly record struct JointQuorum(MemberSet Incoming, MemberSet Outgoing)
{
    public bool IsJoint => !Outgoing.IsEmpty;

    /// <summary>Whether a single voter decides.</summary>
    public bool IsSingleton => Incoming.Count == 1 && Outgoing.IsEmpty;

    public bool Contains(MemberId id) => Incoming.Contains(id) || Outgoing.Contains(id);

    /// <summary>Returns the voters of both halves.</summary>
    public MemberSet Union() => Outgoing.IsEmpty ? Incoming : Incoming.Union(Outgoing);

    public ulong CommittedIndex<TIndexer>(TIndexer acked)
        where TIndexer : IAckedIndexer =>
        Math.Min(MajorityQuorum.CommittedIndex(Incoming, acked), MajorityQuorum.CommittedIndex(Outgoing, acked));

    public VoteResult VoteResult(IReadOnlyDictionary<MemberId, bool> votes)
    {
        var incoming = MajorityQuorum.VoteResult(Incoming, votes);
        var outgoing = MajorityQuorum.VoteResult(Outgoing, votes);
        if (incoming == outgoing)
        {
            return incoming;
        }

        return incoming == Quorum.VoteResult.Lost || outgoing == Quorum.VoteResult.Lost
            ? Quorum.VoteResult.Lost
            : Quorum.VoteResult.Pending;
    }

    public override string ToString() => IsJoint ? $"{Incoming}&&{Outgoing}" : Incoming.ToString();
}
