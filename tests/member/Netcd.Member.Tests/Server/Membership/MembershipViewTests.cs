using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Tests.Membership;

/// <summary>Committed changes are accepted and applied as by etcd 3.5.30 with its version 2 store.</summary>
public sealed class MembershipViewTests
{
    private static readonly ClusterMember Voter = Member(1, "http://one", isLearner: false);
    private static readonly ClusterMember Learner = Member(2, "http://two", isLearner: true);

    [Theory]
    [InlineData(ConfChangeType.AddNode,        3, "http://three", false, Refusal.None)]
    [InlineData(ConfChangeType.AddNode,        1, "http://three", false, Refusal.MemberExists)]
    [InlineData(ConfChangeType.AddNode,        3, "http://one",   false, Refusal.PeerUrlExists)]
    [InlineData(ConfChangeType.AddNode,        9, "http://three", false, Refusal.MemberNotFound)]
    [InlineData(ConfChangeType.AddLearnerNode, 3, "http://three", true,  Refusal.TooManyLearners)]
    [InlineData(ConfChangeType.AddLearnerNode, 3, "http://one",   true,  Refusal.PeerUrlExists)]
    [InlineData(ConfChangeType.AddLearnerNode, 3, "http://three", false, Refusal.None)]
    [InlineData(ConfChangeType.UpdateNode,     2, "http://two",   true,  Refusal.None)]
    [InlineData(ConfChangeType.UpdateNode,     2, "http://one",   true,  Refusal.PeerUrlExists)]
    [InlineData(ConfChangeType.UpdateNode,     3, "http://three", false, Refusal.MemberNotFound)]
    [InlineData(ConfChangeType.UpdateNode,     9, "http://three", false, Refusal.MemberNotFound)]
    [InlineData(ConfChangeType.RemoveNode,     2, null,           false, Refusal.None)]
    [InlineData(ConfChangeType.RemoveNode,     3, null,           false, Refusal.MemberNotFound)]
    [InlineData(ConfChangeType.RemoveNode,     9, null,           false, Refusal.MemberNotFound)]
    public void Changes_are_accepted_as_by_etcd(
        ConfChangeType type, ulong id, string? url, bool isLearner, Refusal expected) =>
        Assert.Equal(expected, TwoMembers().Validate(Change(type, Member(id, url, isLearner))));

    [Theory]
    [InlineData(1, Refusal.MemberNotLearner)]
    [InlineData(2, Refusal.None)]
    [InlineData(3, Refusal.MemberNotFound)]
    [InlineData(9, Refusal.MemberNotFound)]
    public void Only_a_listed_learner_is_promoted(ulong id, Refusal expected) =>
        Assert.Equal(expected, TwoMembers().Validate(Promotion(id)));

    [Fact]
    public void By_the_older_rule_an_update_also_sets_whether_a_member_is_a_learner()
    {
        var view = TwoMembers();
        view.Apply(Change(ConfChangeType.UpdateNode, Member(2, "http://moved", isLearner: false)), updatesUnlist: true);

        Assert.True(view.TryGet(new MemberId(2), out var updated));
        Assert.Equal(("http://moved", false), (Assert.Single(updated.PeerUrls), updated.IsLearner));
        Assert.Equal(Refusal.MemberNotLearner, view.Validate(Promotion(2)));
        Assert.Equal(
            Refusal.None,
            view.Validate(Change(ConfChangeType.AddLearnerNode, Member(3, "http://three", isLearner: true))));
    }

    [Fact]
    public void By_the_newer_rule_an_updated_learner_can_still_be_promoted()
    {
        var view = TwoMembers();
        view.Apply(Change(ConfChangeType.UpdateNode, Member(2, "http://moved", isLearner: false)), updatesUnlist: false);

        Assert.Equal(Refusal.None, view.Validate(Promotion(2)));
    }

    [Fact]
    public void A_current_member_never_counts_as_removed()
    {
        var view = TwoMembers();
        view.AddRemoved(Voter.Id);
        Assert.False(view.IsRemoved(Voter.Id));

        view.Remove(Voter.Id);
        Assert.True(view.IsRemoved(Voter.Id));
        view.Set(Voter);
        Assert.False(view.IsRemoved(Voter.Id));
    }

    private static MembershipView TwoMembers()
    {
        var view = new MembershipView();
        view.Set(Voter);
        view.Set(Learner);
        view.AddRemoved(new MemberId(9));
        return view;
    }

    private static ClusterMember Member(ulong id, string? url, bool isLearner) =>
        new(new MemberId(id), "", url is null ? [] : [url], [], isLearner);

    private static MembershipChange Promotion(ulong id) => Change(
        ConfChangeType.AddNode, Member(id, null, isLearner: false)) with { IsPromotion = true };

    private static MembershipChange Change(ConfChangeType type, ClusterMember member) =>
        new(new ConfChange { Type = type, MemberId = member.Id }, member, IsPromotion: false);
}
