using Netcd.TestKit;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Snapshots that a follower has accepted, while its applier is far behind.</summary>
public sealed class WaitingSnapshotTests
{
    [Fact]
    public void A_purge_keeps_every_database_that_waits_to_be_installed()
    {
        using var cluster = TestCluster.Found(3, options => FollowerSnapshotTests.Small(options) with { SnapshotFilesMax = 1 });
        var laggard = cluster.Follower;
        cluster.ProcessOf(laggard).Pace = new SimPace { SlowTurns = new Dictionary<string, TimeSpan> { ["apply"] = TimeSpan.FromMinutes(3) } };
        for (var round = 0; round < 2; round++)
        {
            FollowerSnapshotTests.Isolate(cluster, laggard);
            FollowerSnapshotTests.Put(cluster, 400);
            cluster.Network.Heal();
            cluster.Until(() => cluster[laggard].Member.CommittedIndex == cluster[cluster.Leader].Member.CommittedIndex);
        }

        cluster.Pass(TimeSpan.FromSeconds(31));

        Assert.Equal(2, cluster.DiskOf(laggard).List("/data/member/snap").Count(name => name.EndsWith(".snap.db", StringComparison.Ordinal)));
        cluster.ProcessOf(laggard).Pace = new SimPace();
        cluster.Pass(TimeSpan.FromMinutes(6));
        cluster.UntilEqual();
    }

    [Fact]
    public void A_defragmentation_that_a_snapshot_interrupts_begins_again()
    {
        using var cluster = TestCluster.Found(3, FollowerSnapshotTests.Small);
        var laggard = FollowerSnapshotTests.LeaveBehind(cluster);
        cluster.ProcessOf(laggard).Pace = new SimPace { SlowTurns = new Dictionary<string, TimeSpan> { ["defragment"] = TimeSpan.FromSeconds(20) } };
        var defragmenting = cluster[laggard].Member.DefragmentAsync(default);

        cluster.Network.Heal();
        cluster.UntilEqual();

        Assert.False(defragmenting.IsCompleted);
        cluster.ProcessOf(laggard).Pace = new SimPace();
        cluster.Wait(defragmenting);
    }
}
