using Netcd.Base;
using Netcd.Store.Checksums;
using Netcd.Store.Ranges;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests.Checksums;

public sealed class SealTests
{
    private const int MetaRootOffset = 32;

    [Fact]
    public void A_flipped_bit_in_any_page_is_found_at_the_start_or_changes_nothing()
    {
        using var store = Filled();
        var (expected, bytes, prng, found) = (store.Hash(), Content(store), new Prng(1), 0);
        var used = Enumerable.Range(0, bytes.Length).Where(at => at >= 2 * Backend.NewDatabasePageBytes && bytes[at] != 0).ToList();
        for (var i = 0; i < 1000; i++)
        {
            var (disk, at) = (((SimDisk)store.Disk).Kill(), used[prng.Next(used.Count)]);
            disk.Damage(TestStore.FilePath, at, [(byte)(bytes[at] ^ (1 << prng.Next(8)))]);
            try
            {
                using var restarted = TestStore.Open(disk);
                Assert.Equal(expected, restarted.Hash());
                Assert.Equal(store.List(), restarted.List());
            }
            catch (CorruptionException)
            {
                found++;
            }
        }

        Assert.InRange(found, 500, 1000);
    }

    [Theory]
    [InlineData("list")]
    [InlineData("old list")]
    [InlineData("hash")]
    [InlineData("hash of an early revision")]
    [InlineData("image")]
    [InlineData("defragmentation")]
    public void Every_use_finds_a_value_that_has_changed_since_the_start(string use)
    {
        using var store = Filled();
        var at = Content(store).AsSpan().IndexOf(use == "old list" ? "old value of 17"u8 : "new value of 17"u8);
        ((SimDisk)store.Disk).Damage(TestStore.FilePath, at, "N"u8);

        Assert.ThrowsAny<CorruptionException>(use switch
        {
            "list" => () => store.List(),
            "old list" => () => store.List(revision: 41),
            "hash" => () => store.Hash(),
            "hash of an early revision" => () => store.Hash(3),
            "image" => () => CheckImage(store),
            _ => (Action)(() => store.Backend.Defragment()),
        });
    }

    // One record comes before it, and a buffer has room for all, so that they are copied whole.
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void A_list_of_keys_finds_a_flipped_bit_in_any_byte_of_a_record(int limit)
    {
        using var store = Filled();
        var (disk, bytes) = ((SimDisk)store.Disk, Content(store));
        store.Store.Range(new RangeQuery { Key = [0], RangeEnd = [0] }, out var all);
        var record = all!.Records[1];
        all.Release();
        for (var at = (int)record.Position; at < record.Position + record.Length; at++)
        {
            disk.Damage(TestStore.FilePath, at, [(byte)(bytes[at] ^ (1 << (at % 8)))]);
            RangeSelection? keys = null;
            Assert.ThrowsAny<CorruptionException>(() =>
            {
                store.Store.Range(new RangeQuery { Key = [0], RangeEnd = [0], KeysOnly = true, Limit = limit }, out keys);
                keys!.Fill(new byte[keys.RemainingBytes]);
            });
            keys?.Release();
            disk.Damage(TestStore.FilePath, at, [bytes[at]]);
        }
    }

    [Fact]
    public void Any_change_to_a_record_during_a_list_of_keys_is_reported_as_damage()
    {
        using var store = Filled();
        var (disk, bytes) = ((SimDisk)store.Disk, Content(store));
        for (var change = 0; ; change++)
        {
            store.Store.Range(new RangeQuery { Key = [0], RangeEnd = [0], KeysOnly = true, Limit = 1 }, out var keys);
            var (record, piece) = (keys!.Records[0], new byte[1]);
            var at = (int)record.Position + (change / 256);
            if (change == record.Length * 256)
            {
                keys.Release();
                return;
            }

            keys.Fill(new byte[8]);
            disk.Damage(TestStore.FilePath, at, [(byte)change]);
            var failure = Record.Exception(() => Enumerable.Range(0, (int)keys.RemainingBytes).Sum(_ => keys.Fill(piece)));
            Assert.True(bytes[at] == (byte)change ? failure is null : failure is CorruptionException, $"{change}: {failure}");
            keys.Release();
            disk.Damage(TestStore.FilePath, at, [bytes[at]]);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Either_meta_page_of_a_defragmented_file_has_the_whole_state(int page)
    {
        using var store = Filled();
        store.Backend.Defragment();
        var disk = ((SimDisk)store.Disk).Kill();
        disk.Damage(TestStore.FilePath, (page * Backend.NewDatabasePageBytes) + MetaRootOffset, [0xFF, 0xFF]);

        using var file = Bbolt.BboltDatabase.Open(disk.Kill(), TestStore.FilePath, new Bbolt.BboltOptions { ReadOnly = true });
        using var restarted = TestStore.Open(disk);
        Assert.NotNull(Seal.Read(file));
        Assert.Equal(store.Hash(), restarted.Hash());
    }

    [Fact]
    public void A_bucket_whose_name_is_damaged_is_not_made_anew()
    {
        using var store = Filled();
        var (disk, content) = (((SimDisk)store.Disk).Kill(), TestStore.Text(Content(store)));
        for (var at = 0; (at = content.IndexOf("lease", at, StringComparison.Ordinal)) >= 0; at++)
        {
            disk.Damage(TestStore.FilePath, at, "leasf"u8);
        }

        Assert.Equal("a bucket is missing", Assert.Throws<CorruptionException>(() => TestStore.Open(disk)).Problem);
    }

    [Fact]
    public void A_bucket_that_is_listed_but_out_of_order_is_damage()
    {
        // Found by the simulator with seed 109304866.
        using var store = Filled();
        var content = TestStore.Text(Content(store));
        for (var at = 0; (at = content.IndexOf("alarm", at, StringComparison.Ordinal)) >= 0; at++)
        {
            ((SimDisk)store.Disk).Damage(TestStore.FilePath, at, "zlarm"u8);
        }

        Assert.Throws<CorruptionException>(() => store.Store.HashBackend());
    }

    private static void CheckImage(TestStore store)
    {
        using var image = store.Store.OpenImage(mayEnd: true);
        while (image.ContinueCheck())
        {
            // Each call checks a part.
        }
    }

    private static TestStore Filled()
    {
        var store = TestStore.Open(new SimDisk());
        foreach (var age in (string[])["old", "new"])
        {
            for (var i = 0; i < 40; i++)
            {
                store.Put($"key{i}", $"{age} value of {i} {new string('v', 100)}");
            }
        }

        store.Delete("key3");
        store.Backend.Commit();
        return store;
    }

    private static byte[] Content(TestStore store)
    {
        using var file = ((SimDisk)store.Disk).Kill().Open(TestStore.FilePath, Disk.DiskOpenMode.Read);
        var bytes = new byte[store.Backend.SizeBytes];
        file.Read(0, bytes);
        return bytes;
    }
}
