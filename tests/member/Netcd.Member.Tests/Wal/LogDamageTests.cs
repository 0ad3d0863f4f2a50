using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Disk;
using Netcd.TestKit.Disk;
using static Netcd.Wal.Tests.WalTestLog;

namespace Netcd.Wal.Tests;

/// <summary>The remains of a torn write are cut off; any other damage is refused with file and offset.</summary>
public sealed class LogDamageTests
{
    private const string FirstSegment = WalPath + "/0000000000000000-0000000000000000.wal";
    private const int EntryBytes = 90;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_bad_sector_fails_a_start_only_if_it_has_records(bool isTorn)
    {
        var (bytes, ends) = TenEntries();
        var padded = new byte[6 * 4096];
        bytes.CopyTo(padded, 0);
        padded[ends[^1] + 600] = isTorn ? (byte)1 : (byte)0;
        for (var block = 0; block < 6; block++)
        {
            var disk = DiskWith(padded).Kill();
            disk.BreakBlock(FirstSegment, block * 4096, isCached: false);
            if (block == 0)
            {
                Assert.Throws<IOException>(() => WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _, SmallSegments));
                continue;
            }

            using var log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out var content, SmallSegments);
            Assert.Equal((10, isTorn), (content.Entries.Count, content.Repaired));
        }
    }

    [Fact]
    public void A_log_truncated_at_any_offset_opens_with_the_records_before_it()
    {
        var (bytes, ends) = TenEntries();
        for (var length = 0; length <= bytes.Length; length++)
        {
            var disk = DiskWith(bytes.AsSpan(0, length));
            using var log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out var content, SmallSegments);
            Assert.Equal(ends.Count(end => end <= length), content.Entries.Count);
            AppendAndPersist(log, NewState(0), NewEntry((ulong)content.Entries.Count + 1));
            var again = WriteAheadLog.Read(disk, WalPath, WalSnapshot.Start);
            Assert.Equal(content.Entries.Count + 1, again.Entries.Count);
        }
    }

    [Fact]
    public void A_log_zeroed_from_any_offset_opens_with_a_prefix_unless_no_torn_write_explains_it()
    {
        // The tail is zeros, as after a power cut. The log has the records up to the cut, and the one across it if
        // complete.
        var (bytes, ends) = TenEntries();
        var head = ends[0] - (ends[1] - ends[0]);
        for (var length = head; length <= bytes.Length; length++)
        {
            var padded = new byte[bytes.Length + 4096];
            bytes.AsSpan(0, length).CopyTo(padded);
            var disk = DiskWith(padded);
            try
            {
                using var log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out var content, SmallSegments);
                var whole = ends.Count(end => end <= length);
                Assert.InRange(content.Entries.Count, whole, whole + 1);
            }
            catch (CorruptionException corruption)
            {
                // Not a torn write, because those keep or lose whole sectors.
                Assert.NotEqual(0, length % 512);
                Assert.StartsWith($"{FirstSegment}: offset ", corruption.Place);
            }
        }
    }

    [Fact]
    public void Lost_sectors_of_the_last_batch_leave_a_prefix_of_it()
    {
        var disk = NewDisk();
        WriteAheadLog.Create(disk, WalPath, "m"u8).Dispose();
        using (var log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _))
        {
            AppendAndPersist(log, NewState(0), NewEntry(1));
        }

        var synced = Content(disk);
        using (var log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _))
        {
            AppendAndPersist(log, NewState(1), NewEntry(2, bytes: 900), NewEntry(3, bytes: 300), NewEntry(4, bytes: 2000));
        }

        var written = Content(disk);
        var sectors = (written.Length + 511) / 512;
        Assert.InRange(sectors, 6, 10);
        for (var lost = 0; lost < 1 << sectors; lost++)
        {
            var image = new byte[8192];
            written.CopyTo(image, 0);
            for (var sector = 0; sector < sectors; sector++)
            {
                if ((lost & (1 << sector)) != 0)
                {
                    var old = image.AsSpan(sector * 512, 512);
                    old.Clear();
                    var kept = Math.Clamp(synced.Length - (sector * 512), 0, 512);
                    synced.AsSpan(Math.Min(sector * 512, synced.Length), kept).CopyTo(old);
                }
            }

            var crashed = DiskWith(image);
            using var log = WriteAheadLog.Open(crashed, WalPath, WalSnapshot.Start, out var content);
            Assert.InRange(content.Entries.Count, 1, 4);
            Assert.Equal(Enumerable.Range(1, content.Entries.Count), content.Entries.Select(e => (int)e.Index.Value));
        }
    }

    [Fact]
    public void A_flipped_bit_anywhere_in_the_records_is_refused_or_harmless_padding()
    {
        var (bytes, _) = TenEntries();
        var whole = Text(WriteAheadLog.Read(DiskWith(bytes), WalPath, WalSnapshot.Start).Entries);
        var refused = 0;
        for (var offset = 0; offset < bytes.Length; offset++)
        {
            var damaged = bytes.AsSpan().ToArray();
            damaged[offset] ^= 0x10;
            try
            {
                var content = WriteAheadLog.Read(DiskWith(damaged), WalPath, WalSnapshot.Start);

                // A record states its length twice. Padding and unknown fields carry no data.
                Assert.Equal(whole, Text(content.Entries));
            }
            catch (CorruptionException corruption)
            {
                refused++;
                Assert.StartsWith($"{FirstSegment}: offset ", corruption.Place);
            }
        }

        Assert.True(refused > bytes.Length * 3 / 4, $"{refused} of {bytes.Length}");
    }

    [Fact]
    public void Damage_in_a_closed_segment_is_refused_even_if_it_looks_torn()
    {
        var disk = NewDisk();
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments))
        {
            AppendAndPersist(log, NewState(1), NewEntry(1, bytes: 5000));
            AppendAndPersist(log, NewState(2), NewEntry(2));
        }

        using (var file = disk.Open(FirstSegment, DiskOpenMode.ReadWrite))
        {
            file.Write(1024, new byte[512]);
        }

        var error = Assert.Throws<CorruptionException>(
            () => WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _));
        Assert.StartsWith(FirstSegment + ": offset ", error.Place);
        Assert.StartsWith("walpb: crc mismatch: expected: ", error.Problem);
    }

    [Fact]
    public void A_segment_that_does_not_continue_the_checksum_of_the_one_before_is_refused()
    {
        var disk = NewDisk();
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments))
        {
            AppendAndPersist(log, NewState(1), NewEntry(1, bytes: 5000));
            AppendAndPersist(log, NewState(2), NewEntry(2));
        }

        using (var file = disk.Open($"{WalPath}/0000000000000001-0000000000000002.wal", DiskOpenMode.ReadWrite))
        {
            // The lowest bits of the checksum that the crc record carries.
            var crc = new byte[1];
            file.Read(11, crc);
            crc[0] ^= 1;
            file.Write(11, crc);
        }

        var error = Assert.Throws<CorruptionException>(
            () => WriteAheadLog.Read(disk, WalPath, WalSnapshot.Start));
        Assert.StartsWith("wal: crc mismatch", error.Problem);
    }

    [Theory]
    [InlineData(ulong.MaxValue)]
    [InlineData(0x00FF_FFFF_FFFF_FFFFUL)]
    [InlineData(0x8000_0000_0000_1000UL)]
    [InlineData(0x0000_0000_8000_0000UL)]
    [InlineData(0x8700_0000_7FFF_FFFFUL)]
    public void A_record_length_beyond_the_end_of_the_file_is_treated_as_a_torn_write(ulong length)
    {
        var (bytes, ends) = TenEntries();
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(ends[4]), length);
        var disk = DiskWith(bytes.AsSpan(0, ends[5] - 16));
        Assert.Equal(5, WriteAheadLog.Read(disk, WalPath, WalSnapshot.Start).Entries.Count);
        using (WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out var content, SmallSegments))
        {
            Assert.True(content.Repaired);
            Assert.Equal(5, content.Entries.Count);
        }

        Assert.True(disk.FileExists(FirstSegment + ".broken"));
    }

    [Fact]
    public void Any_bad_bit_in_any_length_is_corrected_and_costs_no_record()
    {
        var (bytes, ends) = TenEntries();
        foreach (var offset in ends.SkipLast(1).Prepend(0))
        {
            for (var bit = 0; bit < 64; bit++)
            {
                var damaged = new byte[4096];
                bytes.CopyTo(damaged, 0);
                damaged[offset + (bit / 8)] ^= (byte)(1 << (bit % 8));
                var disk = DiskWith(damaged);
                WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out var content, SmallSegments).Dispose();
                Assert.Equal((10, false), (content.Entries.Count, content.Repaired));
                Assert.Equal(offset, Assert.Single(content.WrongLengths).Offset);
                Assert.Equal(bytes, Content(disk.CrashKeepNothing()));
            }
        }
    }

    // The next length begins with two bytes such as 20 00, which are a valid field of a record.
    [Fact]
    public void A_length_that_takes_in_the_start_of_the_next_frame_is_corrected()
    {
        for (var size = 0; size < 40; size++)
        {
            var (bytes, ends) = TenEntries(size);
            foreach (var offset in ends.SkipLast(2))
            {
                var damaged = new byte[4096];
                bytes.CopyTo(damaged, 0);
                damaged[offset] ^= 2;
                WriteAheadLog.Open(DiskWith(damaged), WalPath, WalSnapshot.Start, out var content, SmallSegments).Dispose();
                Assert.Equal((10, offset), (content.Entries.Count, Assert.Single(content.WrongLengths).Offset));
            }
        }
    }

    [Fact]
    public void Remains_of_a_torn_write_after_a_zero_length_are_kept_and_not_read_later()
    {
        var (bytes, ends) = TenEntries();
        bytes.AsSpan(ends[4], 512 - (ends[4] % 512)).Clear();
        var disk = DiskWith(bytes);
        using (var log = WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out var content, SmallSegments))
        {
            Assert.Equal(5, content.Entries.Count);
            AppendAndPersist(log, NewState(0), NewEntry(6, bytes: EntryBytes));
        }

        Assert.Equal("1/1 1/2 1/3 1/4 1/5 1/6", Text(WriteAheadLog.Read(disk, WalPath, WalSnapshot.Start).Entries));
        Assert.Equal(bytes, Content(disk.CrashKeepNothing(), FirstSegment + ".broken"));
    }

    [Fact]
    public void A_second_cut_leaves_the_copy_of_the_first()
    {
        var (bytes, ends) = TenEntries();
        var disk = DiskWith(bytes.AsSpan(0, ends[8] - 16));
        WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _, SmallSegments).Dispose();
        using (var file = disk.Open(FirstSegment, DiskOpenMode.ReadWrite))
        {
            file.SetLength(ends[2] - 16);
        }

        WriteAheadLog.Open(disk, WalPath, WalSnapshot.Start, out _, SmallSegments).Dispose();
        Assert.Equal(bytes[..(ends[8] - 16)], Content(disk, FirstSegment + ".broken"));
        Assert.Equal(bytes[..(ends[2] - 16)], Content(disk, FirstSegment + ".1.broken"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0xA5)]
    public void A_sector_that_is_lost_before_the_last_writes_is_damage(byte filler)
    {
        var disk = NewDisk();
        var beforeLastTwo = 0L;
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8))
        {
            for (ulong index = 1; index <= 40; index++)
            {
                beforeLastTwo = index == 39 ? log.Offset : beforeLastTwo;
                AppendAndPersist(log, NewState(index - 1, term: 3), NewEntry(index, term: 3, bytes: (int)(index * 7)));
            }
        }

        var bytes = Content(disk);
        for (var sector = 512; sector + 512 <= beforeLastTwo; sector += 512)
        {
            var damaged = new byte[16384];
            bytes.CopyTo(damaged, 0);
            damaged.AsSpan(sector, 512).Fill(filler);
            var copy = DiskWith(damaged);
            Assert.Throws<CorruptionException>(() => WriteAheadLog.Read(copy, WalPath, WalSnapshot.Start));
            Assert.Throws<CorruptionException>(() => WriteAheadLog.Open(copy, WalPath, WalSnapshot.Start, out _));
            if (filler == 0)
            {
                using var locked = WriteAheadLog.Examine(copy, WalPath, WalSnapshot.Start);
                Assert.Equal((new Term(3), new LogIndex(40)), locked.Content.Damage?.Last);
            }
        }
    }

    [Fact]
    public void Records_after_megabytes_of_zeros_are_found()
    {
        var disk = NewDisk();
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8))
        {
            for (ulong index = 1; index <= 9; index++)
            {
                AppendAndPersist(log, NewState(index - 1), NewEntry(index, bytes: 1 << 20));
            }
        }

        using (var file = disk.Open(FirstSegment, DiskOpenMode.ReadWrite))
        {
            file.Write(4096, new byte[6 << 20]);
        }

        using var locked = WriteAheadLog.Examine(disk, WalPath, WalSnapshot.Start);
        Assert.Equal((new Term(1), new LogIndex(9)), locked.Content.Damage?.Last);
    }

    [Fact]
    public void The_end_of_a_log_with_damage_and_a_torn_write_is_unknown()
    {
        var disk = NewDisk();
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8))
        {
            for (ulong index = 1; index <= 6; index++)
            {
                AppendAndPersist(log, NewState(index - 1), NewEntry(index, bytes: 1500));
            }
        }

        var bytes = Content(disk);
        bytes.AsSpan(1024, 512).Clear();
        using var locked = WriteAheadLog.Examine(DiskWith(bytes.AsSpan(..^600)), WalPath, WalSnapshot.Start);
        Assert.NotNull(locked.Content.Damage);
        Assert.Null(locked.Content.Damage.Last);
    }

    [Fact]
    public void A_state_right_behind_the_gap_counts_as_the_end_of_a_write()
    {
        var disk = NewDisk();
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8))
        {
            AppendAndPersist(log, NewState(1), NewEntry(1, bytes: 100), NewEntry(2, bytes: 700));
            AppendAndPersist(log, NewState(2), NewEntry(3));
        }

        var bytes = Content(disk);
        bytes.AsSpan(64, 600).Clear();
        using var locked = WriteAheadLog.Examine(DiskWith(bytes), WalPath, WalSnapshot.Start);
        Assert.Equal((new Term(1), new LogIndex(3)), locked.Content.Damage?.Last);
    }

    [Fact]
    public void An_older_copy_of_the_log_in_the_value_of_a_torn_entry_is_no_damage()
    {
        for (var shift = 0; shift < 8; shift++)
        {
            var disk = NewDisk();
            var synced = 0;
            using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8))
            {
                for (ulong index = 1; index <= 20; index++)
                {
                    AppendAndPersist(log, NewState(index), NewEntry(index));
                }

                synced = (int)log.Offset;
                AppendAndPersist(log, default, NewEntry(21) with { Data = (byte[])[.. new byte[600 + shift], .. Content(disk)] });
            }

            var bytes = Content(disk);
            bytes.AsSpan(synced, 512 - (synced % 512)).Clear();
            Assert.Equal(20, WriteAheadLog.Read(DiskWith(bytes), WalPath, WalSnapshot.Start).Entries.Count);
        }
    }

    [Fact]
    public void No_power_cut_looks_like_damage()
    {
        var prng = new Prng(82);
        for (var round = 0; round < 2000; round++)
        {
            var disk = NewDisk();
            var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments with { SegmentSizeBytes = 16384 });
            disk.CutPowerAtChange(disk.Changes + prng.Next(40));
            var (last, commit) = (0UL, 0UL);
            Assert.Throws<PowerCutException>(void () =>
            {
                while (true)
                {
                    // Without entries, a write is not synced.
                    var entries = Enumerable.Range(0, prng.Next(3) * prng.Next(6)).Select(_ => NewEntry(++last, bytes: prng.Next(700))).ToArray();
                    commit = Math.Min(last, commit + (ulong)prng.Next(4));
                    log.Append(NewState(commit), entries);
                    if (prng.Next(8) > 0 || last == 0 || !log.SaveSnapshot(NewSnapshot(commit = Math.Min(last, commit + 1))))
                    {
                        log.Persist();
                    }
                }
            });
            using var locked = WriteAheadLog.Examine(disk.Crash(prng), WalPath, WalSnapshot.Start);
            Assert.Null(locked.Content.Damage);
            Assert.Empty(locked.Content.WrongLengths);
        }
    }

    [Fact]
    public void Random_bytes_cause_no_error_other_than_CorruptionException()
    {
        var prng = new Prng(20201506);
        for (var round = 0; round < 3000; round++)
        {
            var (bytes, ends) = TenEntries();
            var start = prng.Next(bytes.Length);
            var garbage = bytes.AsSpan(start, Math.Min(prng.Next(1, 60), bytes.Length - start));
            prng.Fill(garbage);
            try
            {
                var entries = WriteAheadLog.Read(DiskWith(bytes), WalPath, WalSnapshot.Start).Entries;
                Assert.InRange(entries.Count, 0, ends.Count);
            }
            catch (CorruptionException)
            {
            }
        }
    }

    private static (byte[] Bytes, List<int> Ends) TenEntries(int entryBytes = EntryBytes)
    {
        var disk = NewDisk();
        var ends = new List<int>();
        using (var log = WriteAheadLog.Create(disk, WalPath, "m"u8))
        {
            for (ulong index = 1; index <= 10; index++)
            {
                AppendAndPersist(log, default, NewEntry(index, bytes: entryBytes));
                ends.Add((int)log.Offset);
            }
        }

        return (Content(disk)[..ends[^1]], ends);
    }

    private static byte[] Content(SimDisk disk, string path = FirstSegment)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        var content = new byte[16384];
        file.Read(0, content);
        var end = content.Length;
        while (end > 0 && content[end - 1] == 0)
        {
            end--;
        }

        return content[..((end + 7) & ~7)];
    }

    private static SimDisk DiskWith(ReadOnlySpan<byte> segment)
    {
        var disk = NewDisk();
        disk.CreateDirectory(WalPath);
        using var file = disk.Open(FirstSegment, DiskOpenMode.Create);
        file.Write(0, segment);
        file.SyncData();
        disk.SyncDirectory("/member");
        disk.SyncDirectory(WalPath);
        return disk;
    }
}
