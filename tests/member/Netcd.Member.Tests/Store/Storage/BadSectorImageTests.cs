using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class BadSectorImageTests
{
    private const int BlockBytes = 4096;

    [Fact]
    public void A_snapshot_fails_at_a_bad_sector_only_if_its_page_is_in_use()
    {
        using var store = TestStore.Open(new SimDisk());
        for (var i = 0; i < 30; i++)
        {
            store.Put($"key{i % 3}", new string((char)('a' + i), 3 * BlockBytes));
            store.Backend.Commit();
        }

        store.Compact(store.Store.CurrentRevision);
        store.FinishCompaction();
        store.Backend.Commit();
        var (disk, whole, failed) = ((SimDisk)store.Disk, 0, 0);
        for (long at = 2 * Backend.NewDatabasePageBytes; at < store.Backend.SizeBytes; at += BlockBytes)
        {
            using var image = store.Store.OpenImage(mayEnd: true);
            var bytes = new byte[image.LengthBytes];
            disk.BreakBlock(TestStore.FilePath, at, isCached: false);
            var failure = Record.Exception(() => image.Read(0, bytes));
            disk.MendBlocks(TestStore.FilePath);
            if (failure is null)
            {
                using var restored = Restore(bytes);
                Assert.Equal(store.List(), restored.List());
                whole++;
            }
            else
            {
                Assert.IsAssignableFrom<CorruptionException>(failure);
                failed++;
            }
        }

        Assert.InRange(failed, 9, 20);
        Assert.True(whole > 80, $"{whole} snapshots");
    }

    private static TestStore Restore(byte[] bytes)
    {
        var disk = new SimDisk();
        TestStore.Open(disk).Dispose();
        using (var file = disk.Open(TestStore.FilePath, DiskOpenMode.ReadWrite))
        {
            file.Write(0, bytes);
        }

        return TestStore.Open(disk);
    }
}
