using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Tests.Cluster;
using Netcd.Wal;

namespace Netcd.Server.Tests.Damage;

/// <summary>After a snapshot, a member in quarantine cannot return to its own database, even if that turns out sound.</summary>
public sealed class QuarantineSnapshotTests
{
    private const int SegmentBytes = 16_384;

    [Fact]
    public void A_log_that_was_long_before_the_quarantine_calls_for_no_snapshot_until_it_grows()
    {
        // Found by the simulator with seed 230021674. All members had such a log, and stayed in quarantine after the disks were back.
        var reopens = 0;
        using var cluster = TestCluster.Found(3, options => options with
        {
            OnReopen = () => reopens++,
            RepairsDatabase = false,
            SnapshotIntervalMin = TimeSpan.FromHours(1),
            Wal = new WalOptions { SegmentSizeBytes = SegmentBytes, ZeroAheadBytes = 4096, ZeroNextBytes = 8192 },
        });
        var victim = cluster.Follower;
        for (var i = 0; i < 20 && Snapshots().Count == 0; i++)
        {
            FillSegments(1);
        }

        // The next snapshot is due, and waits for the interval.
        var before = Snapshots();
        Assert.NotEmpty(before);
        FillSegments(MemberLimits.SegmentsReplayedMax);
        cluster[victim].Member.Damage.Report(new CorruptionException("bucket key", "a test"));
        cluster.Until(() => reopens == 1);
        cluster.Restart(victim, cluster.DiskOf(victim));
        Assert.True(cluster[victim].Member.State.LacksDatabase);

        FillSegments(1);
        Assert.Equal(before, Snapshots());

        FillSegments(1);
        cluster.Until(() => !Snapshots().SequenceEqual(before));

        List<string> Snapshots() =>
            [.. cluster.DiskOf(victim).List("/data/member/snap").Where(static name => name.EndsWith(".snap", StringComparison.Ordinal))];

        // The small puts give the victim time to apply the large one, and to save a snapshot.
        void FillSegments(int count)
        {
            for (var i = 0; i < count * 6; i++)
            {
                cluster.Put(cluster.Leader, "k", i % 6 == 0 ? new string('v', SegmentBytes) : "v");
            }
        }
    }
}
