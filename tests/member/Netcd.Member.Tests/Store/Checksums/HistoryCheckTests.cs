using Netcd.Base;
using Netcd.Store.Schema;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests.Checksums;

/// <summary>A watcher may start at the revision of the last compaction, so its records are checked like later ones.</summary>
public sealed class HistoryCheckTests
{
    private const long Compacted = 3;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_record_that_is_missing_at_the_compaction_is_damage(bool isTombstone)
    {
        using var store = Compact(transaction =>
        {
            transaction.Put("b"u8, "2"u8, default);
            return isTombstone ? transaction.DeleteRange("a"u8, []) : 0;
        });

        // The last record now seems to be of a later revision.
        var (disk, key) = ((SimDisk)store.Disk, new byte[RevisionKey.TombstoneLengthBytes]);
        var length = RevisionKey.Write(key, new Revision(Compacted, isTombstone ? 1 : 0), isTombstone);
        using var file = disk.Kill().Open(TestStore.FilePath, Disk.DiskOpenMode.Read);
        var bytes = new byte[store.Backend.SizeBytes];
        file.Read(0, bytes);
        while (bytes.AsSpan().IndexOf(key.AsSpan(0, length)) is >= 0 and var at)
        {
            disk.Damage(TestStore.FilePath, at, [bytes[at] = 1]);
        }

        Assert.ThrowsAny<CorruptionException>(() => Read(store));
    }

    [Fact]
    public void A_put_that_its_own_revision_has_deleted_is_gone_after_the_compaction()
    {
        using var store = Compact(transaction =>
        {
            transaction.Put("b"u8, "2"u8, default);
            transaction.Put("c"u8, "2"u8, default);
            return transaction.DeleteRange("b"u8, []);
        });

        Assert.Equal([new Revision(Compacted, 1), new Revision(Compacted, 2)], Read(store));
    }

    private static TestStore Compact(Func<Mvcc.WriteTransaction, long> write)
    {
        var store = TestStore.Open(new SimDisk());
        store.Put("a", "1");
        store.Apply(write);
        store.Backend.Commit();
        store.Compact(Compacted);
        store.FinishCompaction();
        store.Backend.Commit();
        return store;
    }

    private static List<Revision> Read(TestStore store)
    {
        var records = new RevisionCollector();
        store.Store.ReadRevisions(new Revision(Compacted, 0), Compacted, records);
        return records.Revisions;
    }
}
