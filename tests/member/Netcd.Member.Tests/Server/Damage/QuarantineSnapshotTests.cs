using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Tests.Cluster;
using Netcd.Wal;

namespace Netcd.Server.Tests.Damage;

/// <summary>After a snapshot, a member in quarantine cannot return to its own database, even if that turns out sound.</summary>
public sealed class QuarantineSnapshotTests : IDisposable
{
    private const int SegmentBytes = 16_384;

    private readonly TestCluster _cluster;
    private int _reopens;
    private bool _asksPeers = true;

    // Each member has saved a snapshot. The next one waits for the interval, however long the log gets.
    public QuarantineSnapshotTests()
    {
        _cluster = TestCluster.Found(3, options => options with
        {
            OnReopen = () => _reopens++,
            RepairsDatabase = false,
            PeerClient = _asksPeers ? options.PeerClient : null,
            SnapshotIntervalMin = TimeSpan.FromHours(1),
            Wal = new WalOptions { SegmentSizeBytes = SegmentBytes, ZeroAheadBytes = 4096, ZeroNextBytes = 8192 },
        });
        for (var i = 0; i < 20 && Snapshots(_cluster.Follower).Count == 0; i++)
        {
            FillSegments(1);
        }
    }

    private static int SegmentsMax => MemberLimits.SegmentsReplayedMax + 2;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_log_that_was_long_before_the_quarantine_calls_for_no_snapshot_until_it_grows()
    {
        // Found by the simulator with seed 230021674. All members had such a log, and stayed in quarantine after the disks were back.
        var victim = _cluster.Follower;
        var before = Snapshots(victim);
        Assert.NotEmpty(before);
        FillSegments(MemberLimits.SegmentsReplayedMax);
        Quarantine(victim);

        FillSegments(1);
        Assert.Equal(before, Snapshots(victim));

        FillSegments(1);
        _cluster.Until(() => !Snapshots(victim).SequenceEqual(before));
    }

    [Fact]
    public void If_all_members_are_in_quarantine_they_return_to_their_databases_however_long_their_logs_are()
    {
        int[] all = [0, 1, 2];
        var before = Array.ConvertAll(all, Snapshots);
        Assert.All(before, Assert.NotEmpty);
        FillSegments(5 * SegmentsMax);
        Quarantine(all);

        _cluster.Until(() => _cluster.Leader >= 0 && _cluster.Running.All(static one => !one.Member.Damage.Mark.IsQuarantined));
        Assert.Equal(before, Array.ConvertAll(all, Snapshots));
    }

    [Fact]
    public void A_log_that_grows_calls_for_a_snapshot_although_no_peer_answers()
    {
        var victim = _cluster.Follower;
        var before = Snapshots(victim);
        FillSegments(SegmentsMax);
        _asksPeers = false;
        Quarantine(victim);

        FillSegments(SegmentsMax - 1);
        Assert.Equal(before, Snapshots(victim));

        FillSegments(1);
        _cluster.Until(() => !Snapshots(victim).SequenceEqual(before));
    }

    private void Quarantine(params int[] members)
    {
        Array.ForEach(members, member => _cluster[member].Member.Damage.Report(new CorruptionException("bucket key", "a test")));
        _cluster.Until(() => _reopens == members.Length);
        Array.ForEach(members, member => _cluster.Restart(member, _cluster.DiskOf(member)));
        Assert.All(members, member => Assert.True(_cluster[member].Member.State.LacksDatabase));

        // The first attempt to repair asks the peers.
        _cluster.Pass(_cluster[members[0]].Member.Core.Options.ElectionTimeout);
    }

    private List<string> Snapshots(int member) =>
        [.. _cluster.DiskOf(member).List("/data/member/snap").Where(static name => name.EndsWith(".snap", StringComparison.Ordinal))];

    // The small puts give the members time to apply the large one, and to save a snapshot.
    private void FillSegments(int count)
    {
        for (var i = 0; i < count * 6; i++)
        {
            _cluster.Put(_cluster.Leader, "k", i % 6 == 0 ? new string('v', SegmentBytes) : "v");
        }
    }
}
