using Netcd.Base;
using Netcd.Server.Tests.Cluster;

namespace Netcd.Server.Tests.Damage;

public sealed class UnreadableImageTests
{
    [Fact]
    public void A_leader_that_cannot_read_its_snapshot_gives_the_lead_to_one_that_can()
    {
        // Found by the simulator with seed 109304112. It tried again for ever, and the follower stayed behind.
        using var cluster = TestCluster.Found(3, options => options with { OnReopen = static () => { } });
        var leader = cluster.Leader;
        using (var image = cluster[leader].Member.Store.OpenImage(mayEnd: false))
        {
            cluster.DiskOf(leader).BreakBlock("/data/member/snap/db", image.LengthBytes - 1, isCached: false);
            Assert.Throws<CorruptionException>(() => image.Read(0, new byte[image.LengthBytes]));
        }

        Assert.True(cluster[leader].Member.State.IsQuarantined);
        cluster.Until(() => cluster[(leader + 1) % 3].Member.Leader is { IsNone: false } next && next != cluster[leader].Member.Id);
    }
}
