using System.Collections.Concurrent;
using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Changes of members that are all checked before any of them is made.</summary>
public sealed class ConcurrentChangeTests
{
    public enum Through
    {
        Leader,
        Follower,
        All,
    }

    [Theory]
    [InlineData(Through.Leader)]
    [InlineData(Through.Follower)]
    [InlineData(Through.All)]
    public void Of_three_additions_the_one_that_would_lose_the_quorum_is_refused(Through through)
    {
        using var cluster = StartHealthy(3);
        var changes = AtOnce(
            cluster, through, 3, (member, i) => member.Changes.AddAsync([$"http://127.0.0.1:{91 + i}"], false, default));

        Assert.Equal([Refusal.None, Refusal.None, Refusal.MemberNotEnoughStarted], changes.Order());
        cluster.UntilEqual();
        Assert.All(cluster.Running, member => Assert.Equal(5, member.Member.Members.Count));
        Assert.Equal(Refusal.None, cluster.Put(0, "k", "v").Refusal);
    }

    [Fact]
    public void Of_the_removals_of_both_members_the_second_is_refused()
    {
        using var cluster = StartHealthy(2);
        MemberId[] ids = [cluster[cluster.Follower].Member.Id, cluster[cluster.Leader].Member.Id];
        var changes = AtOnce(
            cluster, Through.Leader, 2, (member, i) => member.Changes.RemoveAsync(ids[i], default));

        Assert.Equal([Refusal.None, Refusal.MemberNotEnoughStarted], changes);
        Assert.Equal(Refusal.None, cluster.Put(cluster.Leader, "k", "v").Refusal);
    }

    [Fact]
    public void An_update_through_a_follower_that_has_missed_a_promotion_leaves_a_voter()
    {
        using var cluster = StartHealthy(3);
        var (leader, follower) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var learner = cluster.Wait(leader.Member.Changes.AddAsync(["http://127.0.0.1:9"], true, default)).Member!.Id;
        cluster.UntilEqual();
        cluster.Network.Filter = message => message.To != follower.Member.Id;
        cluster.ForwardChange(ConfChangeType.AddNode, learner, MemberJson.WritePromotion(learner));
        cluster.Settle();

        var update = follower.Member.Changes.UpdateAsync(learner, ["http://127.0.0.1:10"], default);
        cluster.Network.Filter = null;
        cluster.Until(() => update.IsCompleted);

        var updated = Assert.Single(cluster.Wait(update).Members, member => member.Id == learner);
        Assert.False(updated.IsLearner);
        Assert.Equal(["http://127.0.0.1:10"], updated.PeerUrls);
    }

    // The newer update comes while the follower lags, or while its own update is on the way.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Listing_a_learner_again_does_not_undo_a_newer_update(bool lags)
    {
        using var cluster = StartHealthy(3);
        var (leader, follower) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var learner = AddUnlistedLearner(cluster);
        UpdateThroughEtcd("http://127.0.0.1:10");
        cluster.UntilEqual();
        var held = new ConcurrentQueue<Message>();
        cluster.Network.Filter = message =>
        {
            if (message.Type == MessageType.Prop)
            {
                held.Enqueue(message);
            }

            return lags ? message.To != follower.Member.Id : message.Type != MessageType.Prop;
        };

        var promotion = lags ? null : follower.Member.Changes.PromoteAsync(learner.Id, token: null, default);
        cluster.Until(() => lags || !held.IsEmpty);
        UpdateThroughEtcd("http://127.0.0.1:11");
        cluster.Settle();
        promotion ??= follower.Member.Changes.PromoteAsync(learner.Id, token: null, default);
        cluster.Network.Filter = null;
        if (!lags)
        {
            cluster.HostOf(leader).Receive(held.First());
        }

        cluster.Until(() => promotion.IsCompleted);
        var listed = Assert.Single(leader.Member.Members, member => member.Id == learner.Id);
        Assert.Equal(("http://127.0.0.1:11", true), (Assert.Single(listed.PeerUrls), listed.IsLearner));

        void UpdateThroughEtcd(string url) => cluster.ForwardChange(
            ConfChangeType.UpdateNode, learner.Id, MemberJson.Write(learner with { PeerUrls = [url], IsLearner = false }));
    }

    // An etcd leader would append it, and the voter would be listed as a learner.
    [Fact]
    public void A_follower_that_has_missed_a_promotion_does_not_list_the_learner_again()
    {
        using var cluster = StartHealthy(3);
        var follower = cluster[cluster.Follower];
        var learner = AddUnlistedLearner(cluster);
        cluster.Network.Filter = message => message.To != follower.Member.Id;
        cluster.ForwardChange(ConfChangeType.UpdateNode, learner.Id, MemberJson.Write(learner));
        cluster.Settle();
        cluster.ForwardChange(ConfChangeType.AddNode, learner.Id, MemberJson.WritePromotion(learner.Id));
        cluster.Settle();

        var proposals = 0;
        var promotion = follower.Member.Changes.PromoteAsync(learner.Id, token: null, default);
        cluster.Network.Filter = message => message.Type != MessageType.Prop || ++proposals > 0;
        cluster.Until(() => promotion.IsCompleted);

        Assert.Equal(0, proposals);
        Assert.Contains(learner.Id, follower.Member.Members.Where(one => !one.IsLearner).Select(one => one.Id));
    }

    // An etcd leader lets such an update through.
    [Fact]
    public void A_voter_that_an_update_calls_a_learner_stays_a_voter()
    {
        using var cluster = StartHealthy(3);
        var voter = cluster[cluster.Follower].Member;
        var listed = voter.Members.Single(member => member.Id == voter.Id) with { IsLearner = true };
        cluster.ForwardChange(ConfChangeType.UpdateNode, voter.Id, MemberJson.Write(listed));
        cluster.UntilEqual();

        Assert.DoesNotContain(voter.Members, member => member.IsLearner);
        Assert.False(voter.IsLearner);
    }

    [Fact]
    public void Of_additions_that_an_etcd_member_forwards_together_only_the_first_is_made()
    {
        using var cluster = StartHealthy(3);
        cluster.Network.Filter = _ => false;
        for (var id = 1UL; id <= 3; id++)
        {
            var member = new ClusterMember(new MemberId(id), "", [$"http://127.0.0.1:{id}"], [], IsLearner: false);
            cluster.ForwardChange(ConfChangeType.AddNode, member.Id, MemberJson.Write(member));
        }

        cluster.Settle();
        cluster.Network.Filter = null;
        cluster.Until(() => cluster.Running.All(member => member.Member.Members.Count > 3));

        Assert.Equal(Refusal.None, cluster.Put(0, "k", "v").Refusal);
        Assert.Equal(4, cluster[0].Member.Members.Count);
    }

    [Fact]
    public void The_leader_drops_a_forwarded_removal_of_the_only_voter()
    {
        using var cluster = StartHealthy(1);
        cluster.Wait(cluster[0].Member.Changes.AddAsync(["http://127.0.0.1:9"], isLearner: true, default));
        cluster.Settle();
        cluster.ForwardChange(ConfChangeType.RemoveNode, cluster[0].Member.Id, []);

        Assert.Equal(Refusal.None, cluster.Put(0, "k", "v").Refusal);
        Assert.Equal(2, cluster[0].Member.Members.Count);
    }

    [Fact]
    public void A_change_that_is_cancelled_while_it_waits_for_a_leader_is_not_made()
    {
        using var cluster = StartHealthy(3);
        var lone = cluster[cluster.Follower];
        var urls = lone.Member.Core.Options.AdvertisePeerUrls;
        cluster.Network.Isolate(lone.Member.Id, cluster.Running.Select(member => member.Member.Id));
        cluster.Until(() => lone.Member.Leader.IsNone);
        using var cancellation = new CancellationTokenSource();
        var update = lone.Member.Changes.UpdateAsync(lone.Member.Id, ["http://127.0.0.1:9"], cancellation.Token);
        cluster.Settle();
        cancellation.Cancel();
        Assert.ThrowsAny<OperationCanceledException>(() => cluster.Wait(update));

        cluster.Network.Heal();
        cluster.Until(() => !lone.Member.Leader.IsNone);
        cluster.Until(lone.Put("fence", "v"));

        Assert.Equal(urls, lone.Member.Members.Single(member => member.Id == lone.Member.Id).PeerUrls);
    }

    // New connections do not count as healthy yet.
    private static TestCluster StartHealthy(int size)
    {
        var cluster = TestCluster.Found(size);
        var begin = cluster.Time.GetUtcNow() + TimeSpan.FromSeconds(6);
        cluster.Until(() => cluster.Time.GetUtcNow() >= begin);
        return cluster;
    }

    // Nothing is committed before all changes have reached the leader.
    private static IEnumerable<Refusal> AtOnce(
        TestCluster cluster, Through through, int count, Func<Member, int, Task<MemberChange>> change)
    {
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        var committed = cluster[leader].Member.CommittedIndex;
        cluster.Network.Filter = message => message.Type == MessageType.Prop;
        int Asked(int i) => through switch { Through.Leader => leader, Through.Follower => follower, _ => i };
        var changes = Enumerable.Range(0, count).Select(i => change(cluster[Asked(i)].Member, i)).ToList();
        cluster.Settle();
        cluster.Network.Filter = null;
        cluster.Until(() => cluster[leader].Member.CommittedIndex > committed);

        // The changes continue on the thread pool, so the clock must not run ahead of them.
        return cluster.Wait(Task.WhenAll(changes)).Select(one => one.Refusal);
    }

    private static ClusterMember AddUnlistedLearner(TestCluster cluster)
    {
        var learner = new ClusterMember(new MemberId(2), "", ["http://127.0.0.1:9"], [], IsLearner: false);
        cluster.ForwardChange(ConfChangeType.AddLearnerNode, learner.Id, MemberJson.Write(learner));
        cluster.UntilEqual();
        return learner with { IsLearner = true };
    }
}
