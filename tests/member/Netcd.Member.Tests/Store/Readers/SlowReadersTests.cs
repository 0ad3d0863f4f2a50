using Netcd.Disk;
using Netcd.Scheduling;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Readers;
using Netcd.Store.Storage;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

/// <summary>Readers that are slower than the writers read correct data, and take a limited amount of space.</summary>
public sealed class SlowReadersTests
{
    private const int Keys = 100;
    private const long QuotaBytes = 64 << 20;

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(9, false)]
    [InlineData(2500, false)]
    [InlineData(2500, true)]
    [InlineData(30000, false)]
    public void A_short_list_is_copied_after_some_commits(int bytesRead, bool keysOnly)
    {
        using var opened = Open(new SimDisk(), valueBytes: 1000);
        var whole = ReadWhole(opened, keysOnly);
        var reader = Begin(opened, keysOnly);
        bytesRead = Math.Min(bytesRead, whole.Length);
        var read = new byte[whole.Length];
        Assert.Equal(bytesRead, reader.Fill(read.AsSpan(0, bytesRead)));
        for (var i = 0; i < 12; i++)
        {
            opened.Put("other", "x");
            Commit(opened);
        }

        var copies = opened.Store.SlowReaders.Copies;
        Assert.Equal(whole.Length - bytesRead, copies.MemoryBytes);
        Assert.Equal(whole.Length - bytesRead, reader.Fill(read.AsSpan(bytesRead)));
        Assert.Equal(whole, read);
        reader.Release();
        Assert.Equal(0, copies.MemoryBytes);
    }

    [Theory]
    [InlineData(64 << 20, 1L << 40, 1, 0)]
    [InlineData(0, 1L << 40, 0, 1)]
    [InlineData(0, 100 << 20, 0, 0)]
    public void Slow_lists_do_not_make_the_file_grow(long memoryBytes, long diskBytes, int inMemory, int onDisk)
    {
        using var opened = Open(new SimDisk { FreeSpaceBytes = diskBytes }, valueBytes: 100_000, memoryBytes);
        var copies = opened.Store.SlowReaders.Copies;
        for (var round = 0; round < 8; round++)
        {
            var whole = ReadWhole(opened);
            var reader = Begin(opened);
            var read = new byte[whole.Length];
            reader.Fill(read.AsSpan(0, 70_000));
            Rewrite(opened, 100_000);
            Assert.Equal((inMemory, onDisk), (copies.MemoryBytes > 0 ? 1 : 0, copies.Files));
            if (inMemory + onDisk > 0)
            {
                Assert.Equal(whole.Length - 70_000, reader.Fill(read.AsSpan(70_000)));
                Assert.Equal(whole, read);
            }
            else
            {
                Assert.Throws<ReaderEndedException>(() => reader.Fill(read));
            }

            reader.Release();
            Assert.Equal((0, 0), (copies.MemoryBytes, copies.Files));
        }

        // Three times the data: the newest state, the one before it, and the pages that a reader may keep.
        Assert.InRange(opened.Backend.SizeBytes, Keys * 100_000, 3 * Keys * 100_000);
        Assert.Equal([TestStore.FilePath], opened.Disk.List(TestStore.DirectoryPath).Select(name => "/snap/" + name));
    }

    [Fact]
    public void A_list_that_was_read_to_its_end_holds_no_pages_while_the_rest_of_its_answer_waits()
    {
        using var opened = Open(new SimDisk(), valueBytes: 100_000);
        var reader = Begin(opened);
        reader.Fill(new byte[reader.KvsLengthBytes]);
        Rewrite(opened, 100_000);

        Assert.Null(((ISlowReader)reader).View);
        Assert.Equal(0, reader.Fill(new byte[10]));
        reader.Release();
    }

    [Fact]
    public void A_backup_that_was_read_to_its_end_holds_no_pages_while_its_hash_waits()
    {
        using var opened = Open(new SimDisk(), valueBytes: 300_000);
        using var image = opened.Store.OpenImage(mayEnd: true);
        image.Read(0, new byte[image.LengthBytes]);
        Rewrite(opened, 300_000);

        Assert.Null(((ISlowReader)image).View);
        Assert.Equal(0, image.Read(image.LengthBytes, new byte[10]));
    }

    [Fact]
    public void A_reader_is_copied_also_if_compactions_make_the_only_commits()
    {
        using var store = new SteppedStore();
        store.Opened.Put("k1", "v");
        store.Backend.Commit();
        var reader = Begin(store.Opened);
        for (var i = 0; i < 20; i++)
        {
            store.PutAndCompact(2);
            store.FinishCompaction();
        }

        store.Step(10);

        Assert.Null(((ISlowReader)reader).View);
        reader.Release();
    }

    [Fact]
    public void The_list_that_holds_most_pages_is_copied_however_many_older_ones_there_are()
    {
        using var opened = Open(new SimDisk(), valueBytes: 1000, memoryBytes: 0);
        var older = new List<RangeSelection>();
        for (var i = 0; i < 6; i++)
        {
            older.Add(Begin(opened));
            opened.Put("other", "x");
            Commit(opened);
        }

        Rewrite(opened, 100_000);
        var large = Begin(opened);
        Rewrite(opened, 100_000);
        Assert.Null(((ISlowReader)large).View);
        Assert.All(older, reader => Assert.NotNull(((ISlowReader)reader).View));
        older.ForEach(reader => reader.Release());
        large.Release();
    }

    [Fact]
    public void A_list_is_not_copied_while_a_snapshot_holds_the_space()
    {
        using var opened = Open(new SimDisk(), valueBytes: 100_000);
        using var snapshot = opened.Backend.OpenImage();
        Rewrite(opened, 100_000);
        Assert.True(opened.Backend.Budget.AreReadersInTheWay);
        var reader = Begin(opened);
        opened.Put("other", "x");
        Commit(opened);
        Assert.NotNull(((ISlowReader)reader).View);
        reader.Release();
    }

    [Theory]
    [InlineData(1L << 40, true)]
    [InlineData(1L << 40, false)]
    [InlineData(100 << 20, true)]
    [InlineData(100 << 20, false)]
    public void A_slow_snapshot_is_copied_or_ends_when_the_quota_is_near(long diskBytes, bool mayEnd)
    {
        using var opened = Open(new SimDisk { FreeSpaceBytes = diskBytes }, valueBytes: 100_000, memoryBytes: 0);
        for (var i = 0; i < 300; i++)
        {
            opened.Put($"z{i:d3}", new string('z', 100_000));
        }

        Commit(opened);
        var hash = opened.Hash();
        using var snapshot = opened.Store.OpenImage(mayEnd);
        var read = new byte[snapshot.LengthBytes];
        snapshot.Read(0, read.AsSpan(0, 12_345));
        Rewrite(opened, 100_000);
        Rewrite(opened, 100_000);

        var isCopied = diskBytes > 1L << 30;
        Assert.Equal(isCopied ? 1 : 0, opened.Store.SlowReaders.Copies.Files);
        Assert.Equal(isCopied || mayEnd, ((ISlowReader)snapshot).View is null);
        if (mayEnd && !isCopied)
        {
            Assert.Throws<ReaderEndedException>(() => snapshot.Read(12_345, read));
            return;
        }

        Assert.Equal(read.Length - 12_345, snapshot.Read(12_345, read.AsSpan(12_345)));
        var disk = new SimDisk();
        disk.CreateDirectory(TestStore.DirectoryPath);
        using (var file = disk.Open(TestStore.FilePath, DiskOpenMode.Create))
        {
            file.Write(0, read);
        }

        using var received = TestStore.Open(disk);
        Assert.Equal(hash, received.Hash());
    }

    [Fact]
    public void A_slow_list_does_not_keep_the_old_file_after_a_defragmentation()
    {
        using var opened = Open(new SimDisk(), valueBytes: 1000);
        var whole = ReadWhole(opened);
        var reader = Begin(opened);
        opened.Backend.Defragment();
        Assert.True(((ISlowReader)reader).View!.IsOfReplacedFile);
        Commit(opened);
        Assert.Null(((ISlowReader)reader).View);
        var read = new byte[whole.Length];
        Assert.Equal(whole.Length, reader.Fill(read));
        Assert.Equal(whole, read);
        reader.Release();
    }

    [Fact]
    public void A_copy_that_is_stopped_between_two_steps_frees_its_memory_and_leaves_the_reader_as_it_was()
    {
        using var opened = Open(new SimDisk(), valueBytes: 30_000);
        var whole = ReadWhole(opened);
        var reader = Begin(opened);
        opened.Backend.Defragment();
        var readers = opened.Store.SlowReaders;
        var relief = readers.FindRelief(opened.Backend, failure => Assert.Fail($"{failure}"))!;
        Assert.Equal([NextStep.Again, NextStep.Again], [relief.Step(), relief.Step()]);
        Assert.Equal(whole.Length, readers.Copies.MemoryBytes);

        relief.Stop();

        Assert.Equal((NextStep.Ended, 0), (relief.Step(), readers.Copies.MemoryBytes));
        var read = new byte[whole.Length];
        Assert.Equal(whole.Length, reader.Fill(read));
        Assert.Equal(whole, read);
        reader.Release();
    }

    [Fact]
    public void The_client_can_read_while_its_list_is_copied()
    {
        using var opened = Open(new SimDisk(), valueBytes: 30_000);
        var whole = ReadWhole(opened);
        var reader = Begin(opened);
        var read = new byte[whole.Length];
        var position = 0;
        using var memory = new MemoryCopy(new CopySpace(0), whole.Length);
        var copy = new ObservedCopy(memory, () => position += reader.Fill(read.AsSpan(position, 12_345)));
        Assert.True(((ISlowReader)reader).TryHold());
        Assert.True(((ISlowReader)reader).TryMoveTo(copy));
        Assert.InRange(position, 12_345 * 2, whole.Length);
        Assert.Equal(whole.Length - position, reader.Fill(read.AsSpan(position)));
        Assert.Equal(whole, read);
        reader.Release();
        Assert.True(copy.IsDisposed);
    }

    [Fact]
    public void A_copy_is_discarded_if_its_client_leaves_while_it_is_made()
    {
        using var opened = Open(new SimDisk(), valueBytes: 30_000);
        var readers = opened.Backend.OpenReadTransactions;
        var reader = Begin(opened);
        using var memory = new MemoryCopy(new CopySpace(0), reader.RemainingBytes);
        var writes = 0;
        var copy = new ObservedCopy(memory, () =>
        {
            if (writes++ == 0)
            {
                reader.Release();
            }
        });
        Assert.True(((ISlowReader)reader).TryHold());
        Assert.True(((ISlowReader)reader).TryMoveTo(copy));
        Assert.Equal(1, writes);
        Assert.True(copy.IsDisposed);
        Commit(opened);
        Assert.Equal(readers, opened.Backend.OpenReadTransactions);
    }

    [Fact]
    public void A_list_that_cannot_be_copied_is_read_from_the_database()
    {
        using var opened = Open(new SimDisk(), valueBytes: 1000);
        var whole = ReadWhole(opened);
        var reader = Begin(opened);
        using var memory = new MemoryCopy(new CopySpace(0), whole.Length);
        var copy = new ObservedCopy(memory, () => throw new IOException("no space left on device"));
        Assert.True(((ISlowReader)reader).TryHold());
        Assert.False(((ISlowReader)reader).TryMoveTo(copy));
        ((ISlowReader)reader).LetGo();
        var read = new byte[whole.Length];
        Assert.Equal(whole.Length, reader.Fill(read));
        Assert.Equal(whole, read);
        reader.Release();
    }

    private static TestStore Open(SimDisk disk, int valueBytes, long memoryBytes = 64 << 20)
    {
        var options = new BackendOptions { QuotaBytes = QuotaBytes, CopiedOutBytesMax = memoryBytes };
        var opened = TestStore.Open(disk, options);
        Rewrite(opened, valueBytes);
        return opened;
    }

    private static void Rewrite(TestStore opened, int valueBytes)
    {
        for (var i = 0; i < Keys; i++)
        {
            opened.Put($"k{i:d3}", new string((char)('a' + (opened.Store.CurrentRevision % 26)), valueBytes));
        }

        Commit(opened);
        Assert.Equal(StoreStatus.Ok, opened.Compact(opened.Store.CurrentRevision));
        opened.FinishCompaction();

        // The next commit finds that readers hold the pages freed by the compaction; the one after it frees them.
        for (var i = 0; i < 2; i++)
        {
            opened.Put("other", "x");
            Commit(opened);
        }
    }

    private static void Commit(TestStore opened)
    {
        opened.Backend.Commit();
        opened.Store.SlowReaders.FindRelief(opened.Backend, failure => Assert.Fail($"{failure}"))?.Settle();
    }

    private static byte[] ReadWhole(TestStore opened, bool keysOnly = false)
    {
        var reader = Begin(opened, keysOnly);
        var whole = new byte[reader.KvsLengthBytes];
        Assert.Equal(whole.Length, reader.Fill(whole));
        reader.Release();
        return whole;
    }

    private static RangeSelection Begin(TestStore opened, bool keysOnly = false)
    {
        var query = new RangeQuery { Key = "k"u8, RangeEnd = "l"u8, KeysOnly = keysOnly };
        Assert.Equal(StoreStatus.Ok, opened.Store.Range(query, out var selection));
        selection!.StreamSlowly();
        return selection;
    }
}
