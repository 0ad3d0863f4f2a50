using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

/// <summary>What others may do between the steps of a defragmentation.</summary>
public sealed class DefragmentStepTests
{
    [Fact]
    public async Task Writes_and_compactions_between_all_steps_reach_the_new_file()
    {
        using var sim = new SteppedStore(storeOptions: new StoreOptions { CompactionSliceRecords = 2 });
        using var twin = TestStore.Open(new SimDisk());
        TestStore[] both = [sim.Opened, twin];
        for (var i = 0; i < 10; i++)
        {
            // Three transactions of the copy.
            Array.ForEach(both, store => store.Put($"large{i}", new string('v', 1 << 20)));
        }

        var finished = sim.Backend.DefragmentAsync();
        for (var i = 0; sim.Backend.Replaced is null; i++)
        {
            Assert.True(sim.Step());
            foreach (var store in both)
            {
                store.Put($"key{i % 3}", $"{i}");
                store.Delete($"large{i % 7}");
                store.Compact(store.Store.CurrentRevision - 1);
                store.FinishCompaction();
            }
        }

        await finished;
        sim.Dispose();
        BackendFile.Check(sim.Disk, TestStore.FilePath);
        using var reopened = TestStore.Open(sim.Disk);
        Assert.Equal(twin.Backend.Hash(), reopened.Backend.Hash());
        Assert.Equal(twin.Backend.ConsistentIndex, reopened.Backend.ConsistentIndex);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_snapshot_or_the_end_of_the_member_ends_it_after_any_step(bool isRetired)
    {
        for (var steps = 0; ; steps++)
        {
            using var sim = new SteppedStore();
            sim.Opened.Put("a", "1");
            var finished = sim.Backend.DefragmentAsync();
            sim.Step(steps);
            if (sim.Backend.Replaced is not null)
            {
                Assert.InRange(steps, 10, 30);
                return;
            }

            (isRetired ? sim.Backend.Retire : (Action)sim.Backend.Dispose)();
            Assert.Equal(["db"], sim.Disk.List(TestStore.DirectoryPath));
            var changes = sim.Disk.Changes;
            sim.Scheduler.RunFor(TimeSpan.FromSeconds(1));
            await Assert.ThrowsAsync<ObjectDisposedException>(() => finished);
            Assert.Equal(changes, sim.Disk.Changes);
        }
    }

    [Fact]
    public async Task Two_requests_run_one_after_the_other()
    {
        using var sim = new SteppedStore();
        sim.Opened.Put("a", "1");
        Task[] both = [sim.Backend.DefragmentAsync(), sim.Backend.DefragmentAsync()];
        while (sim.Step())
        {
            Assert.InRange(sim.Disk.List(TestStore.DirectoryPath).Count, 1, 2);
        }

        await Task.WhenAll(both);
        Assert.Equal(["a=1"], sim.Opened.List());
    }
}
