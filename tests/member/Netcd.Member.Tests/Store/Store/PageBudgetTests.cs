using Netcd.Store.Mvcc;
using Netcd.Store.Scrubbing;
using Netcd.Store.Storage;

namespace Netcd.Store.Tests;

/// <summary>Background work on a file in which live values lie next to dead ones.</summary>
public sealed class PageBudgetTests
{
    private const int Megabyte = 1 << 20;

    private static readonly StoreOptions Hashing = new() { CompactionHashEnabled = true };

    // With several dead records in a row, the leaves that remain are merged with untouched neighbours.
    [Theory]
    [InlineData(300,     1, 1)]
    [InlineData(3000,    1, 1)]
    [InlineData(3000,    3, 1)]
    [InlineData(3000,    1, 5)]
    [InlineData(100_000, 1, 1)]
    [InlineData(100_000, 3, 1)]
    public void A_compaction_adds_little_to_the_file(int liveBytes, int liveInRow, int deadInRow)
    {
        using var sim = new SteppedStore(storeOptions: Hashing);
        var before = Fill(sim, liveBytes, liveInRow, deadInRow);
        var (hash, keys) = (sim.Opened.Hash(), sim.Opened.List());
        Compact(sim);
        sim.FinishCompaction();

        // A commit may exceed its allowance by a leaf and its neighbour, each with up to four values.
        Assert.InRange(sim.Backend.SizeBytes - before, 0, (2 * Megabyte) + (8 * liveBytes));
        Assert.Equal(hash, sim.Opened.Store.CompactionHashes().Single().Hash);
        Assert.Equal(keys, sim.Opened.List());
    }

    [Fact]
    public void A_compaction_keeps_no_state_between_its_steps_and_survives_a_kill_after_each_commit()
    {
        using var sim = new SteppedStore(storeOptions: Hashing);
        Fill(sim, 3000, megabytes: 9);
        var (expected, commits) = (sim.Opened.Hash(), sim.Backend.Commits);
        Compact(sim);
        var (hash, kills) = (sim.Opened.Hash(), 0);
        while (sim.Opened.Store.IsCompacting && sim.Step())
        {
            Assert.Equal(1, sim.Backend.OpenReadTransactions);
            if (sim.Backend.Commits > commits + kills)
            {
                kills++;
                using var restarted = TestStore.Open(sim.Disk.Kill());
                restarted.FinishCompaction();
                Assert.Equal(hash, restarted.Hash());
            }
        }

        Assert.InRange(kills, 3, 20);
        Assert.Equal(expected, sim.Opened.Store.CompactionHashes().Single().Hash);
    }

    [Fact]
    public void The_hash_is_right_if_commits_and_a_defragmentation_come_between_its_slices()
    {
        using var sim = new SteppedStore(storeOptions: Hashing);
        Fill(sim, 3000);
        sim.Opened.Put("buffered", "1");
        var hash = sim.Opened.Hash();
        sim.Opened.Compact(sim.Opened.Store.CurrentRevision);
        var slices = 0;
        for (; !sim.Opened.Store.IsDeletingRecords; slices++)
        {
            sim.Opened.Store.RunCompactionSlice();
            sim.Opened.Put("dead", "later");
            (slices == 3 ? sim.Backend.Defragment : (Action)sim.Backend.Commit)();
        }

        sim.Opened.FinishCompaction();
        Assert.InRange(slices, 5, 20);
        Assert.Equal(hash, sim.Opened.Store.CompactionHashes().Single().Hash);
    }

    [Fact]
    public void A_compaction_just_below_the_quota_stays_below_it()
    {
        var quota = SizeOfFilled() + (Megabyte / 2);
        using var sim = new SteppedStore(SteppedStore.RareCommits with { QuotaBytes = quota }, Hashing);
        Fill(sim, 3000);
        Compact(sim);
        sim.FinishCompaction();
        Assert.InRange(sim.Backend.SizeBytes, 0, quota - 1);
    }

    [Theory]
    [InlineData(-Megabyte, false)]
    [InlineData(250_000,   true)]
    public void A_compaction_beyond_the_quota_or_under_the_alarm_finishes_in_few_commits(int roomBytes, bool hasAlarm)
    {
        using var sim = new SteppedStore(SteppedStore.RareCommits with { QuotaBytes = SizeOfFilled() + roomBytes }, Hashing);
        Fill(sim, 3000);
        sim.Backend.NoteSpaceAlarm(hasAlarm);
        var commits = sim.Backend.Commits;
        Compact(sim);
        sim.FinishCompaction();
        Assert.InRange(sim.Backend.Commits - commits, 2, 40);
    }

    // A hash of the key space keeps its state like this, and cannot be copied.
    [Fact]
    public void A_compaction_waits_for_a_reader_instead_of_filling_the_quota_and_commits_continue()
    {
        var quota = SizeOfFilled() + (12 * Megabyte);
        using var sim = new SteppedStore(new BackendOptions { QuotaBytes = quota }, Hashing);
        Fill(sim, 3000);
        var view = sim.Backend.AcquireView();
        Compact(sim);
        sim.Scheduler.RunFor(TimeSpan.FromSeconds(10));
        var commits = sim.Backend.Commits;
        sim.Opened.Put("a", "1");
        sim.Scheduler.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(commits + 1, sim.Backend.Commits);
        Assert.True(sim.Opened.Store.IsCompacting);

        view.Release();
        sim.FinishCompaction();
        Assert.InRange(sim.Backend.SizeBytes, 0, quota - (4 * Megabyte));
    }

    [Fact]
    public void The_deferred_scan_is_in_the_way_of_a_compaction_that_waits_for_it_although_the_file_does_not_grow()
    {
        using var twin = new SteppedStore();
        var quota = FillAfterFreePages(twin) + (2 * Megabyte);
        using var sim = new SteppedStore(SteppedStore.RareCommits with { QuotaBytes = quota, DirtyBytesMax = Megabyte, DirtyBytesLimit = Megabyte });
        FillAfterFreePages(sim);
        using var scan = new DatabaseScrub(sim.Opened.Store.State, lessor: null);
        Compact(sim);
        sim.Scheduler.RunFor(TimeSpan.FromSeconds(10));

        Assert.False(scan.IsInTheWay(isDeleting: false));
        Assert.True(scan.IsInTheWay(sim.Opened.Store.IsDeletingRecords));

        static long FillAfterFreePages(SteppedStore sim)
        {
            var revision = 0L;
            for (var i = 0; i < 24; i++)
            {
                sim.Opened.Put("large", new string('v', Megabyte));
                sim.Backend.Commit();
                revision = sim.Opened.Store.CurrentRevision;
            }

            Fill(sim, 3000);
            sim.Opened.Compact(revision);
            sim.Opened.FinishCompaction();
            return sim.Backend.SizeBytes;
        }
    }

    [Fact]
    public void A_stalled_snapshot_is_copied_so_that_a_compaction_can_finish_below_the_quota()
    {
        var quota = SizeOfFilled() + (12 * Megabyte);
        using var sim = new SteppedStore(SteppedStore.RareCommits with { QuotaBytes = quota }, Hashing);
        Fill(sim, 3000);
        using var image = sim.Opened.Store.OpenImage(mayEnd: false);
        Compact(sim);
        sim.FinishCompaction();
        Assert.Equal(1, sim.Backend.OpenReadTransactions);
        Assert.InRange(sim.Backend.SizeBytes, 0, quota - (4 * Megabyte));
    }

    [Fact]
    public void A_compaction_keeps_pace_with_a_writer_that_fills_every_commit()
    {
        using var sim = new SteppedStore(storeOptions: Hashing);
        Fill(sim, 100_000, megabytes: 24);
        Compact(sim);
        var rounds = 0;
        for (; sim.Opened.Store.IsCompacting; rounds++)
        {
            var commits = sim.Backend.Commits;
            sim.Opened.Put($"new/{rounds}", new string('v', 3 * Megabyte));
            Assert.True(sim.Scheduler.RunUntil(() => sim.Backend.Commits > commits, TimeSpan.FromMinutes(1)));
            sim.Step();
        }

        // The compaction has copied its 24 MiB before the writer has added as much.
        Assert.InRange(rounds, 2, 7);
    }

    [Fact]
    public async Task A_defragmentation_does_not_keep_the_pages_that_commits_replace()
    {
        using var sim = new SteppedStore();
        using var twin = new SteppedStore();
        Fill(sim, 3000);
        Fill(twin, 3000);
        var finished = sim.Backend.DefragmentAsync();
        var heldMax = 0L;
        for (var step = 0; sim.Backend.Replaced is null; step++)
        {
            Assert.True(sim.Step());
            foreach (var opened in (TestStore[])[sim.Opened, twin.Opened])
            {
                opened.Put($"new/{step}", "1");
                if (step == 2)
                {
                    opened.Compact(opened.Store.CurrentRevision);
                }

                opened.Store.RunCompactionSlice();
                opened.Backend.Commit();
            }

            sim.Backend.ReleasePages();
            heldMax = Math.Max(heldMax, sim.Backend.HeldBytes);
        }

        await finished;
        sim.Opened.FinishCompaction();
        twin.Opened.FinishCompaction();
        Assert.InRange(heldMax, 1, 3 * Megabyte);
        Assert.Equal(twin.Backend.Hash(), sim.Backend.Hash());
    }

    private static long SizeOfFilled()
    {
        using var sim = new SteppedStore();
        return Fill(sim, 3000);
    }

    private static long Fill(SteppedStore sim, int liveBytes, int liveInRow = 1, int deadInRow = 1, int megabytes = 16)
    {
        var (live, dead) = (new string('l', liveBytes), new string('d', 300));
        for (var i = 0; i < megabytes * Megabyte / (liveBytes + (300 * deadInRow / liveInRow)); i++)
        {
            sim.Opened.Put($"live/{i}", live);
            for (var j = 0; i % liveInRow == 0 && j < deadInRow; j++)
            {
                sim.Opened.Put("dead", dead);
            }
        }

        sim.Backend.Commit();
        return sim.Backend.SizeBytes;
    }

    private static void Compact(SteppedStore sim)
    {
        sim.Opened.Compact(sim.Opened.Store.CurrentRevision);
        sim.Worker.Wake();
    }
}
