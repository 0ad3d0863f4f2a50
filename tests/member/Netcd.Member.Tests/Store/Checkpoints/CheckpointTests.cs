using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Schema;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests.Checkpoints;

public sealed class CheckpointTests
{
    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void After_any_crash_a_start_from_a_checkpoint_equals_a_scan(ulong seed)
    {
        var (prng, disk, loaded) = (new Prng(seed), new SimDisk(), 0);
        for (var round = 0; round < 40; round++)
        {
            using var store = new CheckpointedStore(disk, seed: prng.NextUInt64());
            AssertEqualsScan(store);
            loaded += store.IsLoaded ? 1 : 0;
            for (var steps = prng.Next(200); steps > 0; steps--)
            {
                Change(store, prng);
                store.Run(TimeSpan.FromMilliseconds(prng.Percent(95) ? prng.Next(2) : prng.Next(1500)));
            }

            if (prng.Percent(20))
            {
                store.Worker.Stop(writesCheckpoint: true);
            }

            Assert.Null(store.Fatal);
            disk = disk.Crash(prng);
        }

        Assert.InRange(loaded, 20, 39);
    }

    [Fact]
    public void Changes_during_a_checkpoint_of_many_blocks_are_not_lost()
    {
        var prng = new Prng(1);
        using var store = new CheckpointedStore(new SimDisk());
        store.Lessor.Grant(new LeaseId(1), 100, out _);
        for (var i = 0; i < 60_000; i++)
        {
            store.Opened.Put($"{prng.Next(30_000)}-and-so-on", "v", lease: prng.Next(2));
        }

        store.Opened.Put(new string('k', 1 << 20), "a key of several blocks");
        while (!store.Lines.Contains("written"))
        {
            for (var i = 0; i < 50; i++)
            {
                store.Opened.Put($"{prng.Next(40_000)}-and-so-on", "w", lease: prng.Next(2));
                store.Opened.Delete($"{prng.Next(40_000)}-and-so-on");
            }

            store.Run(TimeSpan.FromMilliseconds(1));
        }

        using var again = new CheckpointedStore(store.Disk.Kill());
        Assert.True(again.IsLoaded);
        AssertEqualsScan(again);
    }

    [Fact]
    public void A_file_that_is_cut_longer_or_changed_anywhere_is_not_used()
    {
        var (disk, path) = Saved();
        var whole = Read(disk, path);
        for (var i = 0; i < whole.Length; i++)
        {
            var changed = whole.ToArray();
            changed[i] ^= (byte)(1 << (i % 8));
            AssertScanned(With(disk, path, changed), path);
            AssertScanned(With(disk, path, whole[..i]), path);
        }

        AssertScanned(With(disk, path, [.. whole, 0]), "is not the file that the database names");
    }

    [Fact]
    public void A_missing_an_older_or_another_members_file_is_not_used()
    {
        var (disk, path) = Saved();
        var (other, otherPath) = Saved(seed: 2);
        AssertScanned(With(disk, path, Read(other, otherPath)), "is not the file that the database names");

        // Even with the same name.
        (other, otherPath) = Saved(keys: 5);
        Assert.Equal(path, otherPath);
        AssertScanned(With(disk, path, Read(other, otherPath)), "is not the file that the database names");

        using (var copied = new CheckpointedStore(disk.Kill(), member: 2))
        {
            Assert.EndsWith("belongs to member 1 of cluster 7", copied.Lines[0], StringComparison.Ordinal);
        }

        disk.DeleteFile(path);
        AssertScanned(disk, "is missing");
    }

    [Fact]
    public void The_copy_of_an_interrupted_defragmentation_is_deleted_only_after_a_scan()
    {
        var (disk, _) = Saved();
        disk.Open(TestStore.FilePath + ".tmp.0", DiskOpenMode.Create).Dispose();

        AssertScanned(disk, "a defragmentation was interrupted");
    }

    [Fact]
    public void A_commit_of_another_program_and_an_image_name_no_checkpoint()
    {
        var (disk, _) = Saved();
        using (var store = new CheckpointedStore(disk.Kill()))
        using (var image = store.Opened.Store.OpenImage(mayEnd: false))
        {
            var bytes = new byte[image.LengthBytes];
            image.Read(0, bytes);
            AssertScanned(With(disk, TestStore.FilePath, bytes), "names no checkpoint");
        }

        using (var tool = TestStore.Open(disk))
        {
            tool.Put("by", "a tool");
        }

        AssertScanned(disk, "names no checkpoint");
    }

    [Fact]
    public void A_compaction_beyond_the_checkpoint_brings_no_deleted_key_back()
    {
        using var store = new CheckpointedStore(Saved().Disk);
        store.Opened.Delete("key3");
        store.Opened.Put("later", "v");
        store.Opened.Compact(store.Opened.Store.CurrentRevision);
        store.Opened.FinishCompaction();
        AssertScanned(store.Disk.Kill(), "is compacted");

        store.RunUntil("written");
        using var again = new CheckpointedStore(store.Disk.Kill());
        Assert.True(again.IsLoaded);
        Assert.Empty(again.Opened.List("key3", ""));
    }

    [Fact]
    public void The_checkpoint_outlasts_a_defragmentation_and_goes_when_the_database_is_small()
    {
        using var store = new CheckpointedStore(new SimDisk(), thresholdBytes: 1 << 20);
        store.Opened.Put("large", new string('v', 2 << 20));
        store.RunUntil("written");
        store.Opened.Backend.Defragment();
        using (var again = new CheckpointedStore(store.Disk.Kill()))
        {
            Assert.True(again.IsLoaded);
            again.RunUntil("checked");
        }

        store.Opened.Put("large", "no more");
        store.Opened.Compact(store.Opened.Store.CurrentRevision);
        store.Opened.FinishCompaction();
        store.Opened.Backend.Defragment();
        store.Run(TimeSpan.FromSeconds(5));
        Assert.Empty(store.Files);
    }

    [Theory]
    [InlineData("key4", "key7", "do not match their checksum")]
    [InlineData("v0\u0001", "v0\u0002", "do not match their checksum")]
    [InlineData("key4", "kex4", "do not match their checksum")]
    [InlineData("vvvv0", "vvwv0", "do not match their checksum")]
    [InlineData("\n\x04key4", "\n\x7fkey4", "not a KeyValue")]
    public void The_deferred_scan_finds_damage_and_so_does_the_next_start(string text, string damage, string problem)
    {
        var (disk, _) = Saved();
        var bytes = TestStore.Bytes(TestStore.Text(Read(disk, TestStore.FilePath)).Replace(text, damage, StringComparison.Ordinal));
        using var store = new CheckpointedStore(With(disk, TestStore.FilePath, bytes));
        Assert.True(store.IsLoaded);

        store.Run(TimeSpan.FromSeconds(5));

        Assert.Contains(problem, Assert.IsType<CorruptionException>(store.Fatal).Message, StringComparison.Ordinal);
        Assert.ThrowsAny<CorruptionException>(() => new CheckpointedStore(store.Disk.Kill(), thresholdBytes: -1).Dispose());
    }

    [Theory]
    [InlineData(false, "the index has other keys")]
    [InlineData(true, "has another lease")]
    public void The_deferred_scan_finds_an_index_that_differs_from_a_sound_file(bool isLease, string problem)
    {
        using var store = new CheckpointedStore(Saved().Disk);
        Assert.True(store.IsLoaded);
        if (isLease)
        {
            store.Lessor.Attach(new LeaseId(1), "key4"u8);
        }
        else
        {
            store.Opened.Store.State.Index.Put("other"u8, new Revision(2, 1));
        }

        store.Run(TimeSpan.FromSeconds(5));

        Assert.Contains(problem, Assert.IsType<CorruptionException>(store.Fatal).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_missing_lease_that_is_granted_again_gets_its_keys_at_the_next_start_as_after_a_scan(bool scansFirst)
    {
        using var first = new CheckpointedStore(new SimDisk());
        first.Lessor.Grant(new LeaseId(1), 100, out _);
        Array.ForEach(["stays", "changes", "goes"], key => first.Opened.Put(key, "v", lease: 1));
        new LeaseBucket(first.Opened.Backend).DeleteLease(new LeaseId(1));
        first.Opened.Backend.Commit();
        first.Worker.Stop(writesCheckpoint: !scansFirst);

        using var second = new CheckpointedStore(first.Disk.Kill(), seed: 2);
        Assert.Equal(!scansFirst, second.IsLoaded);
        second.Lessor.Grant(new LeaseId(1), 100, out _);
        second.Opened.Put("changes", new string('v', 10_000));
        second.Opened.Delete("goes");
        second.Run(TimeSpan.FromSeconds(5));
        Assert.Null(second.Fatal);
        Assert.Contains("written", second.Lines);
        Assert.Empty(second.Lessor.Keys(new LeaseId(1)));

        using var third = new CheckpointedStore(second.Disk.Kill(), seed: 3);
        third.RunUntil("checked");
        Assert.Equal("stays", TestStore.Text(Assert.Single(third.Lessor.Keys(new LeaseId(1)))));
        AssertEqualsScan(third);
    }

    [Fact]
    public void The_deferred_scan_goes_on_when_a_checkpoint_fails_and_is_repeated_after_a_compaction()
    {
        using var store = new CheckpointedStore(Large());
        store.Disk.FreeSpaceBytes = 0;
        store.Run(TimeSpan.FromMilliseconds(150));
        store.Opened.Put("later", "v");
        store.Opened.Compact(store.Opened.Store.CurrentRevision);
        store.Worker.Wake();

        store.RunUntil("checked");

        Assert.Equal(["loaded", "not written", "pages checked", "checked"], store.Lines);
    }

    [Fact]
    public void Near_the_quota_the_deferred_scan_releases_the_pages_that_a_compaction_frees()
    {
        using var store = new CheckpointedStore(Large(), quotaBytes: 66 << 20);
        var size = store.Opened.Backend.SizeBytes;
        store.Run(TimeSpan.FromMilliseconds(150));
        store.Opened.Compact(store.Opened.Store.CurrentRevision);
        store.Worker.Wake();
        for (var i = 0; i < 40; i++)
        {
            store.Opened.Put("small", new string('v', i < 15 ? 1 : 1 << 20));
            store.Run(TimeSpan.FromMilliseconds(i < 15 ? 15 : 5));
            store.Opened.Backend.Commit();
        }

        Assert.Equal(["loaded", "postponed"], store.Lines.Where(line => line != "written"));
        Assert.InRange(store.Opened.Backend.SizeBytes, size, size + (1 << 20));
        store.RunUntil("checked");
    }

    [Fact]
    public void A_read_that_times_out_postpones_the_scan()
    {
        const int TimedOut = 110;
        using var store = new CheckpointedStore(Large());
        store.Disk.FailCall(SimCall.Read, 1, TimedOut);

        store.RunUntil("checked");

        Assert.Equal(["loaded", "postponed", "checked"], store.Lines);
    }

    [Fact]
    public void Without_room_on_the_disk_the_store_goes_on_and_tries_again()
    {
        using var store = new CheckpointedStore(new SimDisk { FreeSpaceBytes = 100 << 20 });
        store.RunUntil("not written");
        store.Opened.Put("still", "works");
        Assert.Empty(store.Files);

        store.Disk.FreeSpaceBytes = 1L << 30;
        store.RunUntil("written");
        Assert.Single(store.Files);
    }

    private static void Change(CheckpointedStore store, Prng prng)
    {
        var (opened, lease) = (store.Opened, new LeaseId(prng.Next(1, 3)));
        var key = $"{prng.Next(150)}" + new string('x', prng.Percent(3) ? 700 : 0);
        switch (prng.Next(100))
        {
            case < 2:
                opened.Compact(opened.Store.CurrentRevision - prng.Next(prng.Percent(30) ? 2 : 200));
                store.Worker.Wake();
                break;
            case < 3:
                opened.Backend.Defragment();
                break;
            case < 25:
                opened.Delete(key, prng.Percent(10) ? key + "9" : "");
                break;
            case < 30:
                opened.Apply(write => (write.TryDelete(TestStore.Bytes(key)), write.Put(TestStore.Bytes(key), [], LeaseId.None)));
                break;
            case < 35:
                store.Lessor.Grant(lease, 100, out _);
                break;
            default:
                opened.Put(key, new string('v', prng.Next(600)), prng.Percent(50) && store.Lessor.Contains(lease) ? lease.Value : 0);
                break;
        }
    }

    // Its scan takes 0.6 s.
    private static SimDisk Large()
    {
        using var store = new CheckpointedStore(new SimDisk());
        for (var i = 0; i < 600; i++)
        {
            store.Opened.Put("large", new string('v', 100 << 10));
        }

        store.Worker.Stop(writesCheckpoint: true);
        return store.Disk.Kill();
    }

    private static (SimDisk Disk, string Path) Saved(ulong seed = 1, int keys = 9)
    {
        using var store = new CheckpointedStore(new SimDisk(), seed: seed);
        store.Lessor.Grant(new LeaseId(1), 100, out _);
        for (var i = 0; i < keys; i++)
        {
            store.Opened.Put($"key{i}", new string('v', 200), lease: i % 2);
        }

        store.Opened.Delete("key1");
        store.Worker.Stop(writesCheckpoint: true);
        return (store.Disk.Kill(), store.Files.Single());
    }

    private static void AssertScanned(SimDisk disk, string reason)
    {
        using var store = new CheckpointedStore(disk);
        Assert.Contains(reason, Assert.Single(store.Lines), StringComparison.Ordinal);
        AssertEqualsScan(store);
    }

    // The next compaction must also delete the same records.
    private static void AssertEqualsScan(CheckpointedStore store)
    {
        using var loaded = new CheckpointedStore(store.Disk.Kill());
        using var scanned = new CheckpointedStore(store.Disk.Kill(), thresholdBytes: -1);
        Assert.Equal(scanned.Describe(), store.Describe());
        foreach (var one in (TestStore[])[loaded.Opened, scanned.Opened])
        {
            one.Compact((one.Store.CompactRevision + one.Store.CurrentRevision) / 2);
            one.FinishCompaction();
        }

        Assert.Equal(scanned.Opened.Backend.Hash(), loaded.Opened.Backend.Hash());
    }

    private static byte[] Read(SimDisk disk, string path)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        var bytes = new byte[Math.Min(file.Length, 1 << 20)];
        file.Read(0, bytes);
        return bytes;
    }

    private static SimDisk With(SimDisk disk, string path, byte[] bytes)
    {
        var copy = disk.Kill();
        copy.DeleteFile(path);
        using var file = copy.Open(path, DiskOpenMode.Create);
        file.Write(0, bytes);
        return copy;
    }
}
