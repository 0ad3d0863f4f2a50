using Netcd.State.Machine.Requests;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The disk of one member of three hangs: its clients are refused, and the cluster continues.</summary>
public sealed class HungMemberTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    [Fact]
    public void Clients_of_a_follower_with_a_hung_disk_are_refused_until_the_disk_is_back()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        cluster.ProcessOf(follower).DiskHangsUntil = Long;

        Assert.Equal(Refusal.None, cluster.Put(leader, "a", "1").Refusal);
        Assert.True(cluster.ProcessOf(follower).IsHanging);
        var put = cluster[follower].Put("b", "1");
        Assert.Equal(Refusal.Timeout, cluster.ReadIndex(follower).Refusal);
        Assert.Equal(Refusal.Timeout, cluster.Until(put).Refusal);
        Assert.Equal(leader, cluster.Leader);

        // The follower has forwarded the put, but shows nothing that its disk lacks.
        Assert.Equal("1", cluster[leader].Get("b"));
        Assert.Null(cluster[follower].Get("b"));
        Assert.Equal(Refusal.None, cluster.Put(leader, "b", "2").Refusal);
        Assert.Equal(Refusal.None, cluster.Put(leader, "a", "2").Refusal);

        cluster.ProcessOf(follower).DiskHangsUntil = TimeSpan.Zero;
        cluster.UntilEqual();
        Assert.Equal(Refusal.None, cluster.ReadIndex(follower).Refusal);
        Assert.Equal(Refusal.None, cluster.Put(follower, "c", "1").Refusal);
        Assert.Equal("2", cluster[follower].Get("b"));
    }

    [Fact]
    public void Another_member_leads_while_the_disk_of_the_leader_hangs()
    {
        using var cluster = TestCluster.Found(3);
        var (old, other) = (cluster.Leader, cluster.Follower);
        cluster.ProcessOf(old).DiskHangsUntil = Long;

        var put = cluster[old].Put("a", "1");
        cluster.Until(() => cluster.ProcessOf(old).IsHanging);
        var read = cluster[old].ReadIndex();
        cluster.Until(() => cluster[other].Member.Leader is { IsNone: false } leader && leader != cluster[old].Member.Id);
        Assert.Equal(Refusal.None, cluster.Put(other, "b", "1").Refusal);
        Assert.Equal(Refusal.Timeout, cluster.Until(read).Refusal);
        Assert.NotEqual(Refusal.None, cluster.Until(put).Refusal);

        cluster.ProcessOf(old).DiskHangsUntil = TimeSpan.Zero;
        cluster.UntilEqual();
        Assert.Equal(Refusal.None, cluster.Put(old, "c", "1").Refusal);
    }

    [Fact]
    public void A_lease_expires_while_housekeeping_is_far_behind()
    {
        using var cluster = TestCluster.Found(1);
        cluster.ProcessOf(0).Pace = new SimPace { SlowTurns = new Dictionary<string, TimeSpan> { ["housekeeping"] = 100 * Long } };
        cluster.Until(cluster[0].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 5)));
        Assert.Equal(1, cluster[0].Member.Lessor.Count);

        cluster.Pass(TimeSpan.FromSeconds(5.2));

        Assert.Equal(0, cluster[0].Member.Lessor.Count);
    }
}
