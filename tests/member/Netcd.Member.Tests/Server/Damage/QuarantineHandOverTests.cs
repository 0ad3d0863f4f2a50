using Netcd.Base;
using Netcd.Server.Tests.Cluster;

namespace Netcd.Server.Tests.Damage;

public sealed class QuarantineHandOverTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_in_quarantine_gives_up_the_lead_even_if_its_peers_seem_to_be_down(bool hasFailedRequests)
    {
        var reopens = 0;
        using var cluster = TestCluster.Found(3, options => options with { OnReopen = () => reopens++, RepairsDatabase = false });
        var victim = cluster.Follower;
        var id = cluster[victim].Member.Id;
        cluster[victim].Member.Damage.Report(new CorruptionException("bucket key", "a test"));
        cluster.Until(() => reopens == 1);
        cluster.Restart(victim, cluster.DiskOf(victim));
        cluster.TransportOf(victim).HasFailedRequests = hasFailedRequests;
        Assert.True(cluster[victim].Member.State.LacksDatabase);

        // It alone gets the last entry, so no other member can be elected.
        var (old, other) = (cluster.Leader, 3 - victim - cluster.Leader);
        cluster.Stop(other);
        cluster.Put(old, "k", "v");
        cluster.Stop(old);
        cluster.Start(other);
        cluster.StepUntil(() => cluster[victim].Member.Leader == id);

        cluster.Until(() => cluster.Leader == other && cluster[other].Get("k") == "v");
    }
}
