using Netcd.Base;
using Netcd.TestKit.Disk;

namespace Netcd.Disk.Tests;

public sealed class SimDiskTests
{
    private const string Path = "/d/f";

    [Fact]
    public void Only_synced_data_is_guaranteed_to_survive_a_power_cut()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        file.Write(0, "safe"u8);
        file.SyncData();
        disk.SyncDirectory("/d");
        file.Write(0, "lost"u8);
        Assert.Equal("safe", Text(disk.CrashKeepNothing()));
        Assert.Equal("lost", Text(disk.Kill()));
        Assert.Equal("lost", Text(disk));
    }

    // Copies share chunks of 64 KiB until one of them writes, and a map must see later writes all the same.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Copies_of_a_disk_are_independent_like_arrays(ulong seed)
    {
        const int BytesMax = 200_000;
        var prng = new Prng(seed);
        var first = NewDisk();
        first.Open(Path, DiskOpenMode.Create).Dispose();
        List<(SimDisk Disk, byte[] Bytes)> disks = [(first, [])];
        for (var step = 0; step < 600; step++)
        {
            var at = prng.Next(disks.Count);
            var (disk, bytes) = disks[at];
            using var file = disk.Open(Path, DiskOpenMode.ReadWrite);
            using var map = disk.Map(file, BytesMax);
            var offset = prng.Next(prng.Percent(50) ? 3000 : BytesMax - 70_000);
            var view = offset < bytes.Length && prng.Percent(15) ? map.Slice(offset, 1) : default;
            if (prng.Percent(15))
            {
                file.SetLength(offset);
                Array.Resize(ref bytes, offset);
            }
            else
            {
                var data = new byte[prng.Next(1, prng.Percent(80) ? 600 : 70_000)];
                Array.Fill(data, (byte)(prng.Percent(20) ? 0 : step));
                file.Write(offset, data);
                Array.Resize(ref bytes, Math.Max(bytes.Length, offset + data.Length));
                data.CopyTo(bytes, offset);
                Assert.True(view.IsEmpty || view[0] == data[0]);
            }

            disks[at] = (disk, bytes);
            if (prng.Percent(30))
            {
                file.SyncData();
            }

            if (prng.Percent(10))
            {
                disks = [.. disks.TakeLast(4), (disk.Kill(), [.. bytes])];
            }

            disks.ForEach(static one => AssertContent(one.Disk, one.Bytes));
        }

        static void AssertContent(SimDisk disk, byte[] expected)
        {
            using var file = disk.Open(Path, DiskOpenMode.Read);
            var found = new byte[file.Length];
            Array.Fill(found, (byte)0xEE);
            file.Read(0, found);
            Assert.True(found.AsSpan().SequenceEqual(expected));
        }
    }

    [Fact]
    public void A_file_whose_name_was_not_synced_is_gone_after_a_power_cut()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        file.Write(0, "data"u8);
        file.SyncData();
        Assert.False(disk.CrashKeepNothing().FileExists(Path));
        Assert.True(disk.Kill().FileExists(Path));
    }

    [Fact]
    public void Each_unsynced_sector_survives_or_is_lost_independently()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        file.SetLength(4096);
        file.SyncData();
        disk.SyncDirectory("/d");
        file.Write(0, Enumerable.Repeat((byte)1, 4096).ToArray());
        var patterns = new HashSet<string>();
        for (ulong seed = 0; seed < 50; seed++)
        {
            var content = new byte[4096];
            Assert.Equal(4096, disk.Crash(new Prng(seed)).Open(Path, DiskOpenMode.Read).Read(0, content));
            var sectors = content.Chunk(512).ToList();
            Assert.All(sectors, sector => Assert.Single(sector.Distinct()));
            patterns.Add(string.Concat(sectors.Select(sector => sector[0])));
        }

        Assert.True(patterns.Count > 20);
    }

    [Fact]
    public void Data_of_a_failed_sync_is_lost_even_if_the_next_sync_succeeds()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        disk.SyncDirectory("/d");
        file.Write(0, "once"u8);
        disk.FailCall(SimCall.SyncData, 1, 5);
        Assert.Throws<IOException>(file.SyncData);
        file.SyncData();
        Assert.Equal("once", Text(disk));
        Assert.Equal(string.Empty, Text(disk.CrashKeepNothing()).Trim('\0'));
        disk.Evict();
        Assert.Equal(string.Empty, Text(disk).Trim('\0'));
    }

    [Fact]
    public void The_cache_hides_damage_and_unreadable_blocks_until_it_drops_them()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        file.Write(0, "once"u8);
        file.SyncData();
        disk.DamageMedium(Path, 0, "a"u8);
        Assert.Equal("once", Text(disk));
        file.DropCache(0, 4);
        Assert.Equal("ance", Text(disk));

        disk.BreakBlock(Path, 0);
        Assert.Equal("ance", Text(disk));
        disk.Evict();
        Assert.Equal(5, Assert.Throws<IOException>(() => Text(disk)).HResult);
    }

    [Fact]
    public void The_power_fails_at_the_planned_change_and_stays_off()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        disk.CutPowerAtChange(disk.Changes + 1);
        file.Write(0, "a"u8);
        Assert.Throws<PowerCutException>(() => file.Write(1, "b"u8));
        Assert.Throws<PowerCutException>(() => file.Write(2, "c"u8));
        Assert.Throws<PowerCutException>(() => disk.Open(Path, DiskOpenMode.Read));
        Assert.Equal("ab", Text(disk.Kill()));
    }

    [Fact]
    public void A_lock_ends_when_its_file_is_closed_or_the_process_is_killed()
    {
        var disk = NewDisk();
        var first = disk.Open(Path, DiskOpenMode.Create);
        Assert.True(first.TryLock(DiskLock.Flock));
        Assert.False(disk.Open(Path, DiskOpenMode.ReadWrite).TryLock(DiskLock.Flock));
        Assert.True(disk.Kill().Open(Path, DiskOpenMode.ReadWrite).TryLock(DiskLock.Flock));
        first.Dispose();
        Assert.True(disk.Open(Path, DiskOpenMode.ReadWrite).TryLock(DiskLock.Flock));
    }

    [Fact]
    public void Readers_share_a_lock_that_keeps_writers_out()
    {
        var disk = NewDisk();
        using var writer = disk.Open(Path, DiskOpenMode.Create);
        using var reader = disk.Open(Path, DiskOpenMode.Read);
        Assert.True(reader.TryLock(DiskLock.SharedFlock));
        Assert.True(disk.Open(Path, DiskOpenMode.Read).TryLock(DiskLock.SharedFlock));
        Assert.False(writer.TryLock(DiskLock.Flock));
        Assert.True(disk.Kill().Open(Path, DiskOpenMode.ReadWrite).TryLock(DiskLock.Flock));
    }

    [Fact]
    public void A_map_shows_writes_and_a_truncated_file_reads_zeros_when_extended_again()
    {
        var disk = NewDisk();
        var file = disk.Open(Path, DiskOpenMode.Create);
        file.Write(0, "abcdef"u8);
        using var map = disk.Map(file, 1 << 30);
        var view = map.Slice(0, 6);
        file.Write(1, "X"u8);
        Assert.True(view.SequenceEqual("aXcdef"u8));
        file.SetLength(2);
        file.SetLength(6);
        Assert.True(view.SequenceEqual("aX\0\0\0\0"u8));
    }

    private static SimDisk NewDisk()
    {
        var disk = new SimDisk();
        disk.CreateDirectory("/d");
        disk.SyncDirectory("/");
        return disk;
    }

    private static string Text(SimDisk disk)
    {
        using var file = disk.Open(Path, DiskOpenMode.Read);
        var buffer = new byte[file.Length];
        file.Read(0, buffer);
        return System.Text.Encoding.ASCII.GetString(buffer);
    }
}
