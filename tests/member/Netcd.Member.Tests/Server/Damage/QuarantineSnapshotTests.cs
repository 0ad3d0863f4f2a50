using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Tests.Cluster;
using Netcd.Wal;

namespace Netcd.Server.Tests.Damage;

/// <summary>After a snapshot, a member in quarantine cannot return to its own database, even if that turns out sound.</summary>
public sealed class QuarantineSnapshotTests : IDisposable
{
    private const int SegmentBytes = 16_384;
    private const string Database = "/data/member/snap/db";

    private static readonly int[] All = [0, 1, 2];

    private readonly TestCluster _cluster;
    private readonly SortedSet<int> _reopening = [];
    private bool _asksPeers = true;

    // Each member has saved a snapshot. The next one waits for the interval or a restart, however long the log gets.
    // No transfer of a database succeeds.
    public QuarantineSnapshotTests()
    {
        _cluster = TestCluster.Found(3, options => options with
        {
            OnReopen = () => _reopening.Add(options.Name[^1] - '0'),
            PeerClient = _asksPeers ? options.PeerClient : null,
            SnapshotIntervalMin = TimeSpan.FromHours(1),
            SnapshotCatchUpEntries = 10,
            CatchUpEntriesOnDisk = 0,
            Wal = new WalOptions { SegmentSizeBytes = SegmentBytes, ZeroAheadBytes = 4096, ZeroNextBytes = 8192 },
        });
        FillSegments(MemberLimits.SegmentsReplayedMax);
        Assert.All(All, member => Assert.NotNull(Snapshot(member)));
    }

    private static int SegmentsMax => MemberLimits.SegmentsReplayedMax + 2;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_log_that_was_long_before_the_quarantine_calls_for_no_snapshot_until_it_grows()
    {
        // Found by the simulator with seed 230021674. All members had such a log, and stayed in quarantine after the disks were back.
        var victim = _cluster.Follower;
        var before = Snapshot(victim);
        FillSegments(MemberLimits.SegmentsReplayedMax);
        BreakDisks(victim);

        FillSegments(1);
        Assert.Equal(before, Snapshot(victim));

        FillSegments(1);
        Assert.NotEqual(before, Snapshot(victim));
    }

    [Fact]
    public void If_all_members_are_in_quarantine_they_return_one_by_one_however_long_their_logs_are()
    {
        FillSegments(5 * SegmentsMax);
        BreakDisks(All);
        foreach (var member in All)
        {
            _cluster.DiskOf(member).MendBlocks(Database);
            UntilServing(member);
            Assert.Equal(Refusal.None, _cluster.Put(member, "k", "v").Refusal);
        }
    }

    [Fact]
    public void A_sound_member_that_is_too_far_behind_to_lead_costs_the_others_no_database()
    {
        var late = _cluster.Follower;
        var others = Array.FindAll(All, member => member != late);
        _cluster.Stop(late);

        // The snapshots after the restart let the others delete the entries that it lacks.
        FillSegments(5 * SegmentsMax);
        Array.ForEach(others, member => _cluster.Restart(member, _cluster.DiskOf(member)));
        UntilServing(others);
        FillSegments(SegmentsMax + 1);
        _cluster.Pass(TimeSpan.FromSeconds(40));
        _cluster.Start(late);
        BreakDisks(others);

        Array.ForEach(others, member => _cluster.DiskOf(member).MendBlocks(Database));
        UntilServing(All);
    }

    [Fact]
    public void Restarts_during_every_transfer_do_not_let_the_log_grow_for_ever()
    {
        var victim = _cluster.Follower;
        _cluster.HangsTransfers = true;
        BreakDisks(victim);
        for (var round = 0; round < 3; round++)
        {
            var before = Snapshot(victim);
            for (var life = 0; life < 2; life++)
            {
                FillSegments((SegmentsMax / 2) + 1);
                Assert.Equal(before, Snapshot(victim));
                _cluster.Restart(victim, _cluster.DiskOf(victim));
                _cluster.Pass(TimeSpan.FromSeconds(10));
            }

            Assert.NotEqual(before, Snapshot(victim));
        }
    }

    [Fact]
    public void A_log_that_grows_calls_for_a_snapshot_although_no_peer_answers()
    {
        var victim = _cluster.Follower;
        var before = Snapshot(victim);
        FillSegments(SegmentsMax);
        _asksPeers = false;
        BreakDisks(victim);

        FillSegments(SegmentsMax - 1);
        Assert.Equal(before, Snapshot(victim));

        FillSegments(1);
        Assert.NotEqual(before, Snapshot(victim));
    }

    // The members run in quarantine, and have tried to repair themselves.
    private void BreakDisks(params int[] members)
    {
        Array.ForEach(members, member => _cluster[member].Member.Damage.Report(new CorruptionException("bucket key", "a test")));
        _cluster.Until(() => _reopening.SetEquals(members));
        _reopening.Clear();
        Array.ForEach(members, _cluster.Stop);
        foreach (var member in members)
        {
            _cluster.DiskOf(member).BreakBlock(Database, 0, isCached: false);
            _cluster.DiskOf(member).BreakBlock(Database, 4096, isCached: false);
            _cluster.Start(member);
        }

        _cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.Empty(_reopening);
        Assert.All(members, member => Assert.True(_cluster[member].Member.State.LacksDatabase));
    }

    private void UntilServing(params int[] members) => _cluster.Until(() =>
    {
        foreach (var member in _reopening.ToList())
        {
            _reopening.Remove(member);
            _cluster.Restart(member, _cluster.DiskOf(member));
        }

        return Array.TrueForAll(members, member => _cluster[member].Member.State.IsServing);
    });

    private string? Snapshot(int member) => _cluster.DiskOf(member).List("/data/member/snap")
        .Where(static name => name.EndsWith(".snap", StringComparison.Ordinal)).Max(StringComparer.Ordinal);

    // The small puts give the members time to apply the large one, and to save a snapshot.
    private void FillSegments(int count)
    {
        for (var i = 0; i < count * 6; i++)
        {
            _cluster.Put(_cluster.Leader, "k", i % 6 == 0 ? new string('v', SegmentBytes) : "v");
        }
    }
}
