using System.Collections.Concurrent;
using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Server.Membership;
using Netcd.TestKit;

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
    public async Task Of_three_additions_the_one_that_would_lose_the_quorum_is_refused(Through through)
    {
        using var cluster = await StartHealthyAsync(3);
        var changes = await AtOnceAsync(
            cluster, through, 3, (member, i) => member.Changes.AddAsync([$"http://127.0.0.1:{91 + i}"], false, default));

        Assert.Equal([Refusal.None, Refusal.None, Refusal.MemberNotEnoughStarted], changes.Order());
        await cluster.UntilEqualAsync();
        Assert.All(cluster.Running, member => Assert.Equal(5, member.Member.Members.Count));
        Assert.Equal(Refusal.None, (await cluster.PutAsync(0, "k", "v")).Refusal);
    }

    [Fact]
    public async Task Of_the_removals_of_both_members_the_second_is_refused()
    {
        using var cluster = await StartHealthyAsync(2);
        MemberId[] ids = [cluster[cluster.Follower].Member.Id, cluster[cluster.Leader].Member.Id];
        var changes = await AtOnceAsync(
            cluster, Through.Leader, 2, (member, i) => member.Changes.RemoveAsync(ids[i], default));

        Assert.Equal([Refusal.None, Refusal.MemberNotEnoughStarted], changes);
        Assert.Equal(Refusal.None, (await cluster.PutAsync(cluster.Leader, "k", "v")).Refusal);
    }

    [Fact]
    public async Task An_update_through_a_follower_that_has_missed_a_promotion_leaves_a_voter()
    {
        using var cluster = await StartHealthyAsync(3);
        var (leader, follower) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var learner = (await leader.Member.Changes.AddAsync(["http://127.0.0.1:9"], true, default)).Member!.Id;
        await cluster.UntilEqualAsync();
        cluster.Network.Filter = message => message.To != follower.Member.Id;
        cluster.ForwardChange(ConfChangeType.AddNode, learner, MemberJson.WritePromotion(learner));
        await cluster.SettleAsync();

        var update = follower.Member.Changes.UpdateAsync(learner, ["http://127.0.0.1:10"], default);
        cluster.Network.Filter = null;
        await cluster.UntilAsync(() => update.IsCompleted);

        var updated = Assert.Single((await update).Members, member => member.Id == learner);
        Assert.False(updated.IsLearner);
        Assert.Equal(["http://127.0.0.1:10"], updated.PeerUrls);
    }

    // The newer update comes while the follower lags, or while its own update is on the way.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Listing_a_learner_again_does_not_undo_a_newer_update(bool lags)
    {
        using var cluster = await StartHealthyAsync(3);
        var (leader, follower) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var learner = (await leader.Member.Changes.AddAsync(["http://127.0.0.1:9"], true, default)).Member!;
        UpdateThroughEtcd("http://127.0.0.1:10");
        await cluster.UntilEqualAsync();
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
        await cluster.UntilAsync(() => lags || !held.IsEmpty);
        UpdateThroughEtcd("http://127.0.0.1:11");
        await cluster.SettleAsync();
        promotion ??= follower.Member.Changes.PromoteAsync(learner.Id, token: null, default);
        cluster.Network.Filter = null;
        if (!lags)
        {
            cluster.HostOf(leader).Receive(held.First());
        }

        await cluster.UntilAsync(() => promotion.IsCompleted);
        var listed = Assert.Single(leader.Member.Members, member => member.Id == learner.Id);
        Assert.Equal(("http://127.0.0.1:11", true), (Assert.Single(listed.PeerUrls), listed.IsLearner));

        void UpdateThroughEtcd(string url) => cluster.ForwardChange(
            ConfChangeType.UpdateNode, learner.Id, MemberJson.Write(learner with { PeerUrls = [url], IsLearner = false }));
    }

    // An etcd leader would append it, and the voter would be listed as a learner.
    [Fact]
    public async Task A_follower_that_has_missed_a_promotion_does_not_list_the_learner_again()
    {
        using var cluster = await StartHealthyAsync(3);
        var (leader, follower) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var learner = (await leader.Member.Changes.AddAsync(["http://127.0.0.1:9"], true, default)).Member!;
        cluster.ForwardChange(ConfChangeType.UpdateNode, learner.Id, MemberJson.Write(learner with { IsLearner = false }));
        await cluster.UntilEqualAsync();
        cluster.Network.Filter = message => message.To != follower.Member.Id;
        cluster.ForwardChange(ConfChangeType.UpdateNode, learner.Id, MemberJson.Write(learner));
        await cluster.SettleAsync();
        cluster.ForwardChange(ConfChangeType.AddNode, learner.Id, MemberJson.WritePromotion(learner.Id));
        await cluster.SettleAsync();

        var proposals = 0;
        var promotion = follower.Member.Changes.PromoteAsync(learner.Id, token: null, default);
        cluster.Network.Filter = message => message.Type != MessageType.Prop || ++proposals > 0;
        await cluster.UntilAsync(() => promotion.IsCompleted);

        Assert.Equal(0, proposals);
        Assert.Contains(learner.Id, follower.Member.Members.Where(one => !one.IsLearner).Select(one => one.Id));
    }

    // An etcd leader lets such an update through.
    [Fact]
    public async Task A_voter_that_is_listed_as_a_learner_does_not_act_as_one()
    {
        using var cluster = await StartHealthyAsync(3);
        var voter = cluster[cluster.Follower].Member;
        var listed = voter.Members.Single(member => member.Id == voter.Id) with { IsLearner = true };
        cluster.ForwardChange(ConfChangeType.UpdateNode, voter.Id, MemberJson.Write(listed));
        await cluster.UntilAsync(() => voter.Members.Any(member => member.IsLearner));

        Assert.False(voter.IsLearner);
    }

    [Fact]
    public async Task Of_additions_that_an_etcd_member_forwards_together_only_the_first_is_made()
    {
        using var cluster = await StartHealthyAsync(3);
        cluster.Network.Filter = _ => false;
        for (var id = 1UL; id <= 3; id++)
        {
            var member = new ClusterMember(new MemberId(id), "", [$"http://127.0.0.1:{id}"], [], IsLearner: false);
            cluster.ForwardChange(ConfChangeType.AddNode, member.Id, MemberJson.Write(member));
        }

        await cluster.SettleAsync();
        cluster.Network.Filter = null;
        await cluster.UntilAsync(() => cluster.Running.All(member => member.Member.Members.Count > 3));

        Assert.Equal(Refusal.None, (await cluster.PutAsync(0, "k", "v")).Refusal);
        Assert.Equal(4, cluster[0].Member.Members.Count);
    }

    [Fact]
    public async Task The_leader_drops_a_forwarded_removal_of_the_only_voter()
    {
        using var cluster = await StartHealthyAsync(1);
        await cluster[0].Member.Changes.AddAsync(["http://127.0.0.1:9"], isLearner: true, default);
        await cluster.SettleAsync();
        cluster.ForwardChange(ConfChangeType.RemoveNode, cluster[0].Member.Id, []);

        Assert.Equal(Refusal.None, (await cluster.PutAsync(0, "k", "v")).Refusal);
        Assert.Equal(2, cluster[0].Member.Members.Count);
    }

    [Fact]
    public async Task A_change_that_is_cancelled_while_it_waits_for_a_leader_is_not_made()
    {
        using var cluster = await StartHealthyAsync(3);
        var lone = cluster[cluster.Follower];
        var urls = lone.Member.AdvertisedPeerUrls;
        cluster.Network.Isolate(lone.Member.Id, cluster.Running.Select(member => member.Member.Id));
        await cluster.UntilAsync(() => lone.Member.Leader.IsNone);
        using var cancellation = new CancellationTokenSource();
        var update = lone.Member.Changes.UpdateAsync(lone.Member.Id, ["http://127.0.0.1:9"], cancellation.Token);
        await cluster.SettleAsync();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => update);

        cluster.Network.Heal();
        await cluster.UntilAsync(() => !lone.Member.Leader.IsNone);
        await cluster.UntilAsync(lone.Put("fence", "v"));

        Assert.Equal(urls, lone.Member.Members.Single(member => member.Id == lone.Member.Id).PeerUrls);
    }

    // New connections do not count as healthy yet.
    private static async Task<TestCluster> StartHealthyAsync(int size)
    {
        var cluster = await TestCluster.StartAsync(size);
        var begin = cluster.Time.GetUtcNow() + TimeSpan.FromSeconds(6);
        await cluster.UntilAsync(() => cluster.Time.GetUtcNow() >= begin);
        return cluster;
    }

    // Nothing is committed before all changes have reached the leader.
    private static async Task<IEnumerable<Refusal>> AtOnceAsync(
        TestCluster cluster, Through through, int count, Func<Member, int, Task<MemberChange>> change)
    {
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        var committed = cluster[leader].Member.CommittedIndex;
        cluster.Network.Filter = message => message.Type == MessageType.Prop;
        int Asked(int i) => through switch { Through.Leader => leader, Through.Follower => follower, _ => i };
        var changes = Enumerable.Range(0, count).Select(i => change(cluster[Asked(i)].Member, i)).ToList();
        await cluster.SettleAsync();
        cluster.Network.Filter = null;
        await cluster.UntilAsync(() => cluster[leader].Member.CommittedIndex > committed);

        // The changes continue on the thread pool, so the clock must not run ahead of them.
        return (await Task.WhenAll(changes).WaitAsync(TestTimeout.Token())).Select(one => one.Refusal);
    }
}
