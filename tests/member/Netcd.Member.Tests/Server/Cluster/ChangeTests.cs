using Netcd.Base;
using Netcd.State.Machine.Requests;
using Netcd.Store.Watch;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Members leave, the transport follows the membership, and watchers encounter a compacted snapshot.</summary>
public sealed class ChangeTests
{
    [Fact]
    public void A_removed_member_is_stopped_after_a_second_and_is_no_longer_a_peer()
    {
        var removed = new List<string>();
        using var cluster = TestCluster.Found(3, options => options with
        {
            OnRemoved = () => removed.Add(options.Name),
        });
        var gone = cluster.Follower;
        var id = cluster[gone].Member.Id;
        var leader = cluster.Leader;
        Remove(cluster, leader, id);
        cluster.Until(() => removed.Count > 0);
        Assert.Equal([$"m{gone}"], removed);
        Assert.Equal(2, cluster[leader].Member.Members.Count);
        Assert.DoesNotContain(id, cluster.TransportOf(leader).Peers);
        Assert.True(cluster.HostOf(cluster[leader]).IsRemoved(id));

        cluster.Stop(gone);
        Assert.Equal(Refusal.None, cluster.Put(leader, "k", "v").Refusal);
        cluster.UntilEqual();
    }

    [Fact]
    public void A_leader_removes_itself_and_the_others_continue()
    {
        var removed = 0;
        using var cluster = TestCluster.Found(3, options => options with { OnRemoved = () => removed++ });
        var leader = cluster.Leader;
        Remove(cluster, leader, cluster[leader].Member.Id);
        cluster.Until(() => removed > 0);
        cluster.Stop(leader);
        cluster.Until(() => cluster.Leader >= 0);
        Assert.Equal(Refusal.None, cluster.Put(cluster.Leader, "k", "v").Refusal);
        Assert.All(cluster.Running, member => Assert.Equal(2, member.Member.Members.Count));
    }

    [Fact]
    public void A_removed_member_that_restarts_finds_its_removal_in_its_log()
    {
        var removed = 0;
        using var cluster = TestCluster.Found(3, options => options with { OnRemoved = () => removed++ });
        var leader = cluster.Leader;
        var id = cluster[leader].Member.Id;
        Remove(cluster, leader, id);
        cluster.Until(() => removed > 0);
        cluster.Network.Isolate(id, cluster.Running.Select(member => member.Member.Id));
        cluster.Restart(leader, cluster.DiskOf(leader));
        cluster.Until(() => removed > 1);
    }

    [Fact]
    public void Concurrent_changes_through_all_members_are_all_made()
    {
        using var cluster = TestCluster.Found(3);
        var updates = Enumerable.Range(0, 30).Select(i => cluster[i % 3].Member.Changes.UpdateAsync(
            cluster[i % 3].Member.Id, [$"http://127.0.0.1:{1000 + i}"], CancellationToken.None)).ToList();
        cluster.Until(() => updates.TrueForAll(update => update.IsCompleted));
        Assert.All(cluster.Wait(Task.WhenAll(updates)), update => Assert.Equal(Refusal.None, update.Refusal));
        cluster.UntilEqual();
    }

    [Fact]
    public void A_snapshot_brings_membership_leases_and_the_compaction_that_cancels_a_late_watcher()
    {
        using var cluster = TestCluster.Found(3, FollowerSnapshotTests.Small);
        var laggard = cluster.Follower;
        var sink = new RecordingSink();
        var stream = cluster[laggard].Member.Watchers.OpenStream(sink);
        stream.Create(new WatchRequest { Key = "k"u8, RangeEnd = "l"u8, StartRevision = 2 });
        cluster.Settle();
        cluster.Network.Isolate(cluster[laggard].Member.Id, cluster.Running.Select(member => member.Member.Id));
        FollowerSnapshotTests.Put(cluster, 100);
        var leader = cluster[cluster.Leader];
        cluster.Until(leader.Ask(InternalRequestKind.LeaseGrant, Messages.Of((1, 500), (2, 5))));
        cluster.Until(leader.Put("leased", "v", 5));
        cluster.Until(leader.Ask(InternalRequestKind.Compaction, Messages.Of((1, 90))));
        FollowerSnapshotTests.Put(cluster, 300, from: 100);
        cluster.Network.Heal();
        cluster.UntilEqual();
        cluster.Until(() => sink.CompactRevision > 0);
        Assert.Equal(90, sink.CompactRevision);
        Assert.Empty(sink.Revisions);
        Assert.Equal(90, cluster[laggard].Member.Store.CompactRevision);
        Assert.Equal("leased"u8.ToArray(), Assert.Single(cluster[laggard].Member.Lessor.Keys(new LeaseId(5))));
        stream.Close();
    }

    private static void Remove(TestCluster cluster, int asked, MemberId id)
    {
        // New connections do not count as healthy yet.
        var begin = cluster.Time.GetUtcNow() + TimeSpan.FromSeconds(6);
        cluster.Until(() => cluster.Time.GetUtcNow() >= begin);
        var change = cluster[asked].Member.Changes.RemoveAsync(id, CancellationToken.None);
        cluster.Until(() => change.IsCompleted);
        Assert.Equal(Refusal.None, cluster.Wait(change).Refusal);
    }
}
