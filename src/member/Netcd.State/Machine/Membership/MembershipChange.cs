using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;

namespace Netcd.State.Machine.Membership;

/// <summary>A committed change of members, decoded from its log entry.</summary>
/// <param name="Change">The part that raft needs.</param>
/// <param name="Member">The member that is changed; a removal and a promotion only have its id.</param>
/// <param name="IsPromotion">Whether a learner becomes a voter.</param>
public readonly record struct MembershipChange(ConfChange Change, ClusterMember Member, bool IsPromotion)
{
    public MemberId Id => Change.MemberId;

    public ConfChangeType Type => Change.Type;

    public bool IsAddition => Type is ConfChangeType.AddNode or ConfChangeType.AddLearnerNode && !IsPromotion;

    /// <exception cref="CorruptionException">The entry is not a valid change.</exception>
    public static MembershipChange Read(in Entry entry)
    {
        Invariant.Check(entry.Type == EntryType.ConfChange, $"unknown entry type {entry.Type} at {entry.Index}");
        var change = ConfChangeCodec.Read(entry.Data.Span);
        var isPromotion = false;
        var member = change.Context.IsEmpty
            ? new ClusterMember(change.MemberId, string.Empty, [], [], IsLearner: false)
            : MemberJson.Read(change.Context, $"log entry {entry.Index}", out isPromotion);
        Invariant.Check(
            member.Id == change.MemberId, $"conf change {entry.Index} of {change.MemberId} describes {member.Id}");
        return new MembershipChange(change, member, isPromotion);
    }
}
