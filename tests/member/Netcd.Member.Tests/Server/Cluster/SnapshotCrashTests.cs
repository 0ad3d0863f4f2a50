using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests.Cluster;

/// <summary>
/// The power of a follower fails at every few changes to its disk while it receives a snapshot, from the first byte of
/// the download to the entries after it. The follower restarts with its old state or with that of the snapshot, and
/// catches up.
/// </summary>
public sealed class SnapshotCrashTests
{
    // Each round needs a download, so the kinds of crash take turns.
    private const int Step = 1;
    private const int PutsPerRound = 130;
    private const int MissedMax = 20;

    [Fact]
    public void A_follower_recovers_from_a_power_cut_at_any_moment_of_a_snapshot()
    {
        using var cluster = TestCluster.Found(3, FollowerSnapshotTests.Small);
        var laggard = cluster.Follower;
        var crashes = 0;
        var snapshots = 0;
        var missed = 0;
        cluster.Network.Filter = message =>
            message.Type != MessageType.Snap || Interlocked.Increment(ref snapshots) > 0;
        var cut = 0;
        while (true)
        {
            var before = Volatile.Read(ref snapshots);
            if (!Receive(cluster, laggard, cut))
            {
                break;
            }

            // Depending on which thread runs first, the member may have written only what it needs for an election.
            // Then the cut is repeated.
            var isMet = Volatile.Read(ref snapshots) > before;
            crashes += isMet ? 1 : 0;
            missed = isMet ? 0 : missed + 1;
            Assert.True(missed < MissedMax, $"no snapshot before cut {cut}");
            var crashed = cluster.DiskOf(laggard);
            var survivor = cut % (2 * Step) == 0 ? crashed.CrashKeepNothing() : crashed.Crash(new Prng((ulong)cut));
            Check(cluster, laggard, survivor, $"cut {cut}");
            cut += isMet ? Step : 0;
        }

        Assert.True(crashes > 12, $"{crashes} crashes, {snapshots} snapshots, {cluster.DiskOf(laggard).Changes} changes");
    }

    // Leaves the follower behind, then lets it catch up or crash. Returns false if it finishes before the cut.
    private static bool Receive(TestCluster cluster, int laggard, int cut)
    {
        FollowerSnapshotTests.Isolate(cluster, laggard);
        cluster.Until(() => cluster.Leader >= 0 && cluster.Leader != laggard);
        var puts = Enumerable.Range(0, PutsPerRound).Select(i => cluster[cluster.Leader].Put($"k{i}", $"{cut}.{i}"));
        foreach (var put in puts.ToArray())
        {
            Assert.Equal(Refusal.None, cluster.Until(put).Refusal);
        }

        var disk = cluster.DiskOf(laggard);
        disk.CutPowerAtChange(disk.Changes + cut);
        cluster.Network.Heal();
        cluster.Until(() => disk.IsOff || IsEqual(cluster));
        disk.CutPowerAtChange(int.MaxValue);
        return disk.IsOff;
    }

    private static void Check(TestCluster cluster, int laggard, SimDisk disk, string place)
    {
        try
        {
            cluster.Restart(laggard, disk);
            cluster.Until(() => IsEqual(cluster));
            cluster.UntilEqual();
            Assert.Null(cluster[laggard].Member.Failure);
        }
        catch (Exception failure)
        {
            Assert.Fail($"{place}: {failure}");
        }
    }

    private static bool IsEqual(TestCluster cluster) =>
        cluster.Leader >= 0
        && cluster.Running.All(member => member.Member.AppliedIndex == cluster[cluster.Leader].Member.CommittedIndex);
}
