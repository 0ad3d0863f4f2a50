using Netcd.Base;
using Netcd.Server.Tests.Cluster;

namespace Netcd.Server.Tests.Damage;

public sealed class LeaderImageDamageTests
{
    [Fact]
    public void A_leader_that_cannot_read_its_snapshot_gives_the_lead_to_one_that_can()
    {
        // Found by the simulator with seed 109304112. It tried again for ever, and the follower stayed behind.
        using var cluster = TestCluster.Found(3, options => options with { OnReopen = static () => { } });
        var leader = cluster.Leader;
        using (var image = cluster[leader].Member.Store.OpenImage(mayEnd: false))
        {
            // Some of them are in use.
            for (var at = image.LengthBytes - 1; at > 2 * Store.Storage.Backend.NewDatabasePageBytes; at -= 4096)
            {
                cluster.DiskOf(leader).BreakBlock("/data/member/snap/db", at, isCached: false);
            }

            Assert.Throws<CorruptionException>(() => image.Read(0, new byte[image.LengthBytes]));
        }

        Assert.True(cluster[leader].Member.State.IsQuarantined);
        cluster.Until(() => cluster[(leader + 1) % 3].Member.Leader is { IsNone: false } next && next != cluster[leader].Member.Id);
    }

    [Fact]
    public void A_leader_whose_snapshot_names_another_entry_goes_into_quarantine()
    {
        // Found by the simulator with seed 109313519. It ended at an invariant.
        using var cluster = TestCluster.Found(3, options => FollowerSnapshotTests.Small(options) with { OnReopen = static () => { } });
        var (laggard, leader) = (cluster.Follower, cluster.Leader);
        cluster.Stop(laggard);
        for (var i = 0; i < 130; i++)
        {
            cluster.Put(leader, "k", $"{i}");
        }

        cluster.Pass(TimeSpan.FromSeconds(2));
        using (var image = cluster[leader].Member.Store.OpenImage(mayEnd: false))
        {
            var bytes = new byte[image.LengthBytes];
            image.Read(0, bytes);
            for (var at = 0; bytes.AsSpan(at).IndexOf("consistent_index"u8) is >= 0 and var next; at += next + 1)
            {
                cluster.DiskOf(leader).Damage("/data/member/snap/db", at + next + "consistent_index".Length, [1]);
            }
        }

        cluster.Start(laggard);

        cluster.Until(() => cluster[laggard].Get("k") == "129");
        Assert.Contains("instead of", cluster[leader].Member.Damage.Mark.Database, StringComparison.Ordinal);
    }
}
