using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class InterruptedCompactionTests
{
    [Fact]
    public void A_key_that_was_created_again_keeps_its_numbers_after_every_slice_of_a_compaction()
    {
        var disk = new SimDisk();
        using var store = TestStore.Open(disk, storeOptions: new StoreOptions { CompactionSliceRecords = 1 });
        WriteHistory(store);
        var hash = HashAfterCompaction();
        store.Compact(store.Store.CurrentRevision);
        var slices = 0;
        for (var more = true; more; slices++)
        {
            more = store.Store.RunCompactionSlice();
            store.Backend.Commit();
            using var restarted = TestStore.Open(disk.Kill());
            FileCheck.AssertRightForEtcd(restarted.Backend);
            Assert.Equal(hash, restarted.Hash());
            Assert.Equal(new IndexEntry(new Revision(8, 0), 4, 4), restarted.Put("k", "next").Current with { Checksum = 0 });
        }

        Assert.Equal(6, slices);
    }

    [Fact]
    public void A_file_with_a_tombstone_before_a_gap_opens_with_the_stored_numbers_and_is_mended_for_etcd()
    {
        var disk = new SimDisk();
        using (var store = TestStore.Open(disk))
        {
            WriteHistory(store);
            using (store.Backend.EnterWrite())
            {
                MetaBucket.WriteScheduledCompact(store.Backend, 7);
                store.Backend.DeleteRevisions([Put(store, 2), Put(store, 4), Put(store, 5)]);
            }
        }

        using var restarted = TestStore.Open(disk);
        Assert.Equal(HashAfterCompaction(), restarted.Hash());
        Assert.Equal(new IndexEntry(new Revision(8, 0), 4, 4), restarted.Put("k", "next").Current with { Checksum = 0 });
        restarted.Backend.Commit();
        FileCheck.AssertRightForEtcd(restarted.Backend);
        restarted.FinishCompaction();
        Assert.Equal(["k=3", "other="], restarted.List(revision: 7));
        Assert.Equal(["k=next", "other="], restarted.List());
    }

    [Fact]
    public void The_hash_of_a_file_without_keys_is_the_one_after_its_compaction()
    {
        var disk = new SimDisk();
        using var store = TestStore.Open(disk);
        store.Put("a", "1");
        store.Put("a", "2");
        store.Delete("a");
        store.Compact(4);
        store.Backend.Commit();
        using var file = BboltDatabase.Open(disk.Kill(), TestStore.FilePath, new BboltOptions { ReadOnly = true });
        using var transaction = file.BeginRead();
        store.FinishCompaction();

        Assert.Equal(StoreStatus.Ok, FileHash.Read(transaction, 0, out var hash));
        Assert.Equal(store.Hash(), hash.Hash);
    }

    private static RemovedRevision Put(TestStore store, long main)
    {
        Assert.True(store.Store.State.Index.TryGet("k"u8, main, out var entry));
        return new RemovedRevision(entry.Modified, IsTombstone: false, entry.Checksum);
    }

    // Key k is created again at revision 4, and has version 3 at revision 6.
    private static void WriteHistory(TestStore store)
    {
        store.Put("k", "first");
        store.Delete("k");
        store.Put("k", "1");
        store.Put("k", "2");
        store.Put("k", "3");
        store.Put("other", "");
        store.Backend.Commit();
    }

    private static uint HashAfterCompaction()
    {
        using var store = TestStore.Open(new SimDisk());
        WriteHistory(store);
        store.Compact(7);
        store.FinishCompaction();
        return store.Hash();
    }
}
