using Netcd.Base;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class CompactionOrderTests
{
    [Theory]
    [InlineData(1,   1,       1)]
    [InlineData(7,   1000,    300)]
    [InlineData(900, 1L << 49, int.MaxValue)]
    public void Runs_of_dead_revisions_come_out_as_one_ascending_list(int runs, long step, int subMax)
    {
        var random = new Random(runs);
        var all = Enumerable.Range(0, 5000).Select(number => new Revision(2 + (number / 3 * step), random.Next(subMax))).Distinct().Order()
            .Select(revision => new RemovedRevision(revision, random.Next(3) == 0)).ToArray();
        var dead = new DeadRevisions();
        dead.Add([]);
        foreach (var run in all.GroupBy(_ => random.Next(runs)))
        {
            dead.Add([.. run]);
        }

        List<RemovedRevision> taken = [];
        while (!dead.IsEmpty)
        {
            HashSet<Revision> rest = [];
            dead.CopyTo(rest);
            Assert.Equal(all.Skip(taken.Count).Select(static one => one.Revision), rest.Order());
            var slice = new RemovedRevision[1 + random.Next(500)];
            taken.AddRange(slice[..dead.Take(slice)]);
        }

        Assert.Equal(all, taken);
    }

    [Fact]
    public void Large_values_that_die_after_their_small_neighbours_are_not_copied()
    {
        using var store = TestStore.Open(new SimDisk(), storeOptions: new StoreOptions { CompactionSliceRecords = 5000 });
        for (var i = 0; i < 7000; i++)
        {
            store.Put(i % 10 == 0 ? $"large/{i}" : "small", new string('v', i % 10 == 0 ? 16_000 : 1));
        }

        store.Delete("large/", "large0");
        store.Backend.Commit();
        var before = store.Backend.SizeBytes;
        store.Compact(store.Store.CurrentRevision);
        while (store.Store.RunCompactionSlice())
        {
            store.Backend.Commit();
        }

        Assert.InRange(store.Backend.SizeBytes - before, 0, 200_000);
        Assert.Equal(["small=v"], store.List());
    }

    [Fact]
    public void The_hash_is_the_same_after_each_slice_and_after_a_kill_there()
    {
        var (disk, random, pause) = (new SimDisk(), new Random(64), TimeSpan.FromHours(1));
        using var store = TestStore.Open(disk, storeOptions: new StoreOptions { CompactionSliceRecords = 2500, CompactionSlicePause = pause });
        for (var i = 0; i < 7000; i++)
        {
            store.Put($"k{random.Next(1 << random.Next(10))}", $"{i}");
            if (i % 5 == 0)
            {
                store.Delete($"k{random.Next(50)}");
            }
        }

        store.Compact(store.Store.CurrentRevision - 10);
        var hash = store.Hash();
        List<TimeSpan> pauses = [];
        while (store.Store.RunCompactionSlice())
        {
            pauses.Add(store.Store.CompactionPause);
            Assert.Equal(hash, store.Hash());
            store.Backend.Commit();
            Assert.Equal(hash, store.Hash());
            using var restarted = TestStore.Open(disk.Kill());
            FileCheck.AssertRightForEtcd(restarted.Backend);
            restarted.FinishCompaction();
            Assert.Equal(hash, restarted.Hash());
        }

        Assert.Equal(hash, store.Hash());

        // Only deletions take the operator's pause.
        Assert.Equal([StoreOptions.ShortSlicePause, StoreOptions.ShortSlicePause, pause, pause], pauses.Take(4));
    }
}
