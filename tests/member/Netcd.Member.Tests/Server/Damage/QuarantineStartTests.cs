using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Damage;

public sealed class QuarantineStartTests
{
    [Fact]
    public void A_file_that_fails_to_open_once_sends_no_sound_member_into_quarantine()
    {
        // Found by the simulator with seed 109214047. Without the snapshot's file, the log seems to lack entries.
        using var cluster = TestCluster.Found(3, options => FollowerSnapshotTests.Small(options) with { OnReopen = static () => { } });
        var (laggard, leader) = (cluster.Follower, cluster.Leader);
        cluster.Stop(laggard);
        for (var i = 0; i < 130; i++)
        {
            cluster.Put(leader, "k", $"{i}");
        }

        cluster.Start(laggard);
        cluster.Until(() => cluster[laggard].Get("k") == "129");
        cluster.Stop(laggard);
        var (stopped, refusals) = (cluster.DiskOf(laggard), new List<string>());

        for (var call = 1; call <= 30; call++)
        {
            var disk = stopped.Kill();
            disk.FailCall(SimCall.Open, call, error: 5);
            try
            {
                cluster.Start(laggard, disk);
                disk.ForgetFaults();
                Assert.False(cluster[laggard].Member.State.LacksDatabase, cluster[laggard].Member.Damage.Mark.Database);
                cluster.Stop(laggard);
            }
            catch (IOException refusal)
            {
                refusals.Add(refusal.Message);
            }
        }

        Assert.Contains(refusals, static one => one.Contains("without that snapshot", StringComparison.Ordinal));
    }
}
