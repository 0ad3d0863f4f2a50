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
        var time = new StoppedTime();
        using var opened = TestStore.Open(new SimDisk(), new BackendOptions { CommitInterval = TimeSpan.FromSeconds(2) });
        using var worker = new StoreWorker(opened.Store, time, failure => Assert.Fail(failure.Message));
        opened.Put("a", "1");
        Assert.False(worker.RunOnce());
        Assert.Equal(0, opened.Backend.Commits);
        time.Advance(TimeSpan.FromSeconds(2));
        worker.RunOnce();
        Assert.Equal(1, opened.Backend.Commits);
        time.Advance(TimeSpan.FromSeconds(2));
        worker.RunOnce();
        Assert.Equal(1, opened.Backend.Commits);
    }

    [Fact]
    public void Changes_are_committed_when_there_are_many_or_on_request()
    {
        using var opened = TestStore.Open(new SimDisk(), new BackendOptions { DirtyBytesMax = 1000 });
        using var worker = new StoreWorker(opened.Store, new StoppedTime(), failure => Assert.Fail(failure.Message));
        opened.Put("a", new string('v', 2000));
        worker.RunOnce();
        Assert.Equal(1, opened.Backend.Commits);
        opened.Put("a", "1");
        worker.RunOnce();
        Assert.Equal(1, opened.Backend.Commits);
        worker.RequestCommit();
        worker.RunOnce();
        Assert.Equal(2, opened.Backend.Commits);
    }

    [Fact]
    public void A_long_compaction_takes_several_steps_and_ends_with_a_commit()
    {
        using var opened = TestStore.Open(new SimDisk(), storeOptions: new StoreOptions { CompactionSliceRecords = 10 });
        using var worker = new StoreWorker(opened.Store, new StoppedTime(), failure => Assert.Fail(failure.Message));
        for (var i = 0; i < 1000; i++)
        {
            opened.Put("a", "1");
        }

        opened.Compact(opened.Store.CurrentRevision);
        Assert.True(worker.RunOnce());
        Assert.True(opened.Store.IsCompacting);
        Assert.False(worker.RunOnce());
        Assert.False(opened.Store.IsCompacting);
        Assert.Equal(1, opened.Backend.Commits);
    }

    [Fact]
    public void Many_deletions_are_committed_before_the_interval_has_passed()
    {
        var options = new StoreOptions { CompactionSliceRecords = 33_000 };
        using var opened = TestStore.Open(new SimDisk(), storeOptions: options);
        using var worker = new StoreWorker(opened.Store, new StoppedTime(), failure => Assert.Fail(failure.Message));
        for (var i = 0; i < 70_000; i++)
        {
            opened.Put("a", "1");
        }

        opened.Backend.Commit();
        opened.Compact(opened.Store.CurrentRevision);
        Assert.True(worker.RunOnce());
        Assert.Equal(2, opened.Backend.Commits);
        Assert.False(worker.RunOnce());
        Assert.Equal(["a=1"], opened.List());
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
        hub.RunOnce();
        Assert.True(opened.Store.RunCompactionSlice());
        Assert.Equal(TimeSpan.FromHours(1), opened.Store.CompactionPause);
    }

    // The longer pause is also beyond what the framework can wait for at once.
    [Theory]
    [InlineData(1)]
    [InlineData(24 * 365)]
    public async Task A_long_sleep_interval_holds_back_no_commit(int hours)
    {
        var options = new StoreOptions { CompactionSliceRecords = 1, CompactionSlicePause = TimeSpan.FromHours(hours) };
        var backendOptions = new BackendOptions { CommitInterval = TimeSpan.FromMilliseconds(10) };
        using var opened = TestStore.Open(new SimDisk(), backendOptions, options);
        for (var i = 0; i < 10; i++)
        {
            opened.Put("a", "1");
        }

        opened.Compact(opened.Store.CurrentRevision);
        Exception? fatal = null;
        using var worker = new StoreWorker(opened.Store, TimeProvider.System, failure => fatal = failure);
        worker.Start();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        for (var commits = 1; commits <= 3; commits++)
        {
            opened.Put("b", "1");
            while (opened.Backend.Commits < commits && fatal is null)
            {
                await Task.Delay(10, limit.Token);
            }
        }

        Assert.Null(fatal);
        Assert.Equal(1, opened.Store.Metrics.CompactedRevisions.Value);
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

    private sealed class StoppedTime : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public void Advance(TimeSpan time) => _ticks += time.Ticks;

        public override long GetTimestamp() => _ticks;
    }
}
