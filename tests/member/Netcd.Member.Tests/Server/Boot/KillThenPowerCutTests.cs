using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Boot;

/// <summary>A process that is killed leaves data in the cache only, and the next one must not take it for durable.</summary>
public sealed class KillThenPowerCutTests
{
    [Fact]
    public void Acknowledged_writes_survive_a_power_cut_wherever_the_process_before_was_killed()
    {
        var prng = new Prng(1);
        var wasKilled = true;
        for (var change = 0; wasKilled; change++)
        {
            var disk = new SimDisk();
            disk.CutPowerAtChange(change);
            RunUntilKilled(disk);
            wasKilled = disk.IsOff;
            disk.ForgetProcess();

            using var cluster = new TestCluster(1, SmallSegments, disk);

            // Request ids come from the clock, which begins anew, so the old entries must be applied first.
            Assert.Equal(Refusal.None, cluster.ReadIndex(0).Refusal);
            cluster.Pass(TimeSpan.FromSeconds(1));
            Assert.Equal(Refusal.None, cluster.Put(0, "k", "v").Refusal);
            foreach (var left in new[] { disk.CrashKeepNothing(), disk.Crash(prng) })
            {
                cluster.Restart(0, left);
                Assert.Equal(Refusal.None, cluster.ReadIndex(0).Refusal);
                Assert.True(cluster[0].Get("k") == "v", $"killed at change {change}");
            }
        }
    }

    // Found by the simulator with seed 230082544. The database was ahead of the log then, so the member abstained.
    [Fact]
    public void A_start_installs_a_received_database_only_after_its_record_in_the_log_is_durable()
    {
        var isWaiting = true;
        for (var change = 0; isWaiting; change++)
        {
            using var cluster = TestCluster.Found(3, FollowerSnapshotTests.Small);
            var laggard = FollowerSnapshotTests.LeaveBehind(cluster);
            var disk = cluster.DiskOf(laggard);
            cluster.Network.Heal();
            cluster.StepUntil(() => HasReceivedDatabase(disk));
            disk.CutPowerAtChange(disk.Changes + change);
            cluster.Until(() => disk.IsOff);
            cluster.Stop(laggard);
            disk.ForgetProcess();
            isWaiting = HasReceivedDatabase(disk);

            foreach (var left in PowerCutsDuringStart(cluster, laggard, disk))
            {
                cluster.Start(laggard, left);
                Assert.False(cluster[laggard].Member.RaftLoop.Node.LacksLostEntries, $"killed at change {change}");
                cluster.Stop(laggard);
            }
        }
    }

    private static bool HasReceivedDatabase(SimDisk disk) =>
        disk.List("/data/member/snap").Any(name => name.EndsWith(".snap.db", StringComparison.Ordinal));

    // Kills each start one change later than the one before, until one succeeds.
    private static List<SimDisk> PowerCutsDuringStart(TestCluster cluster, int member, SimDisk disk)
    {
        for (var left = new List<SimDisk>(); ; disk.ForgetProcess())
        {
            disk.CutPowerAtChange(disk.Changes + left.Count);
            try
            {
                cluster.Start(member, disk);
                cluster.Stop(member);
                return left;
            }
            catch (IOException) when (disk.IsOff)
            {
                left.Add(disk.CrashKeepNothing());
            }
        }
    }

    private static MemberOptions SmallSegments(MemberOptions options) =>
        options with { Wal = options.Wal with { SegmentSizeBytes = 4096, ZeroAheadBytes = 4096, ZeroNextBytes = 2048 } };

    private static void RunUntilKilled(SimDisk disk)
    {
        try
        {
            using var cluster = new TestCluster(1, SmallSegments, disk);
            for (var put = 0; put < 3; put++)
            {
                cluster[0].Put("before", new string('v', 3000));
                cluster.Pass(TimeSpan.FromSeconds(2));
            }
        }
        catch (IOException) when (disk.IsOff)
        {
            // It was killed while it started.
        }
    }
}
