using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Store.Watch;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class StoreWorkerTests
{
    [Fact]
    public void Changes_are_committed_when_the_interval_has_passed()
    {
        using var sim = new SteppedStore(new BackendOptions { CommitInterval = TimeSpan.FromSeconds(2) });
        sim.Opened.Put("a", "1");
        sim.Scheduler.RunFor(TimeSpan.FromSeconds(1.9));
        Assert.Equal(0, sim.Backend.Commits);
        sim.Scheduler.RunFor(TimeSpan.FromSeconds(0.1));
        Assert.Equal(1, sim.Backend.Commits);
        sim.Scheduler.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(1, sim.Backend.Commits);
    }

    [Fact]
    public void Changes_are_committed_when_there_are_many_or_on_request()
    {
        using var sim = new SteppedStore(new BackendOptions { DirtyBytesMax = 1000 });
        sim.Opened.Put("a", new string('v', 2000));
        sim.Scheduler.RunFor(TimeSpan.Zero);
        Assert.Equal(1, sim.Backend.Commits);
        sim.Opened.Put("a", "1");
        sim.Scheduler.RunFor(TimeSpan.Zero);
        Assert.Equal(1, sim.Backend.Commits);
        sim.Worker.RequestCommit();
        sim.Scheduler.RunFor(TimeSpan.Zero);
        Assert.Equal(2, sim.Backend.Commits);
    }

    [Theory]
    [InlineData(true,  0, 8, 9)]
    [InlineData(true,  3, 3, 3)]
    [InlineData(false, 0, 0, 0)]
    public void A_background_commit_writes_small_pieces_until_the_writers_catch_up(bool isInBackground, int catchUpAt, int least, int most)
    {
        using var sim = new SteppedStore();
        var value = new string('v', 2 << 20);
        List<long> waits = [];
        sim.Disk.SyncDirectory("/");
        sim.Opened.Put("a", value);
        sim.Disk.OnWaitForWrites = (_, length) =>
        {
            waits.Add(length);
            if (waits.Count == catchUpAt)
            {
                sim.Opened.Put("b", value);
            }
        };
        (isInBackground ? sim.Worker.RequestCommit : (Action)sim.Backend.Commit)();
        sim.Scheduler.RunFor(TimeSpan.Zero);

        Assert.InRange(waits.Count, least, most);
        Assert.All(waits.Skip(1), length => Assert.Equal(256 << 10, length));
        using var restarted = TestStore.Open(sim.Disk.CrashKeepNothing());
        Assert.Equal([$"a={value}"], restarted.List());
    }

    [Fact]
    public void A_hurry_ends_the_small_pieces_of_one_commit()
    {
        using var sim = new SteppedStore();
        var waits = 0;
        sim.Disk.OnWaitForWrites = (_, _) =>
        {
            waits++;
            sim.Backend.Hurry();
        };
        for (var commits = 1; commits <= 2; commits++)
        {
            sim.Opened.Put("a", new string('v', 1 << 20));
            sim.Worker.RequestCommit();
            sim.Scheduler.RunFor(TimeSpan.Zero);
            Assert.Equal(commits, waits);
        }
    }

    [Fact]
    public void A_long_compaction_pauses_between_its_slices_and_ends_with_a_commit()
    {
        var pause = TimeSpan.FromMilliseconds(1);
        using var sim = new SteppedStore(
            SteppedStore.RareCommits, new StoreOptions { CompactionSliceRecords = 10, CompactionSlicePause = pause });
        sim.PutAndCompact(1000);
        sim.FinishCompaction();

        // The index takes 30 revisions at a time, and then the file 10.
        Assert.Equal((33 + 99) * pause, sim.Scheduler.Now);
        Assert.Equal(1, sim.Backend.Commits);
    }

    [Fact]
    public void Many_deletions_are_committed_before_the_interval_has_passed()
    {
        using var sim = new SteppedStore(
            SteppedStore.RareCommits with { DirtyBytesMax = 32 << 20 },
            new StoreOptions { CompactionSliceRecords = 33_000 });
        sim.PutAndCompact(70_000);
        Assert.True(sim.Scheduler.RunUntil(() => sim.Backend.Commits == 1, TimeSpan.FromSeconds(1)));
        Assert.Equal(66_000, sim.Opened.Store.Metrics.CompactedRevisions.Value);
        sim.FinishCompaction();
        Assert.Equal(2, sim.Backend.Commits);
        Assert.Equal(["a=1"], sim.Opened.List());
    }

    [Fact]
    public void Slices_of_the_hash_do_not_pause_for_the_sleep_interval()
    {
        var options = new StoreOptions { CompactionSlicePause = TimeSpan.FromHours(1), CompactionHashEnabled = true };
        using var opened = TestStore.Open(new SimDisk(), storeOptions: options);
        for (var i = 0; i < 10; i++)
        {
            opened.Put($"key{i}", new string('v', 1 << 20));
        }

        opened.Backend.Commit();
        opened.Compact(opened.Store.CurrentRevision);
        Assert.Equal(TimeSpan.FromHours(1), opened.Store.CompactionPause);

        Assert.True(opened.Store.RunCompactionSlice());
        Assert.Equal(TimeSpan.FromMilliseconds(1), opened.Store.CompactionPause);
    }

    [Fact]
    public void A_compaction_that_waits_for_the_watchers_does_not_pause_for_the_sleep_interval()
    {
        var options = new StoreOptions { CompactionSliceRecords = 1, CompactionSlicePause = TimeSpan.FromHours(1) };
        using var opened = TestStore.Open(new SimDisk(), storeOptions: options);
        using var hub = new WatchHub(opened.Store, new WatchHubOptions(), TimeProvider.System);
        opened.Store.Watchers = hub;
        opened.Put("a", "1");
        opened.Put("a", "2");
        opened.Compact(opened.Store.CurrentRevision);

        Assert.True(opened.Store.RunCompactionSlice());
        Assert.Equal(TimeSpan.FromMilliseconds(1), opened.Store.CompactionPause);

        hub.NotifyUpTo(opened.Store.CurrentRevision);
        hub.Settle();
        Assert.True(opened.Store.RunCompactionSlice());
        Assert.Equal(TimeSpan.FromHours(1), opened.Store.CompactionPause);
    }

    // The longer pause is also beyond what the framework can wait for at once.
    [Theory]
    [InlineData(1)]
    [InlineData(24 * 365)]
    public void A_long_sleep_interval_holds_back_no_commit(int hours)
    {
        using var sim = new SteppedStore(
            new BackendOptions { CommitInterval = TimeSpan.FromMilliseconds(10) },
            new StoreOptions { CompactionSliceRecords = 1, CompactionSlicePause = TimeSpan.FromHours(hours) });
        sim.PutAndCompact(10);
        for (var commits = 1; commits <= 3; commits++)
        {
            sim.Opened.Put("b", "1");
            sim.Scheduler.RunFor(TimeSpan.FromMilliseconds(100));
            Assert.Equal(commits, sim.Backend.Commits);
        }

        Assert.Equal(1, sim.Opened.Store.Metrics.CompactedRevisions.Value);
    }

    [Fact]
    public async Task A_failed_commit_ends_the_loop_and_is_reported()
    {
        var disk = new SimDisk();
        using var opened = TestStore.Open(disk);
        var failed = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var worker = new StoreWorker(opened.Store, TimeProvider.System, failure => failed.TrySetResult(failure));
        opened.Put("a", "1");
        disk.FailCall(SimCall.SyncData, 1, error: 5);
        worker.Start();
        worker.RequestCommit();
        Assert.IsType<BackendFailedException>(await failed.Task);
        Assert.NotNull(opened.Fatal);
    }
}
