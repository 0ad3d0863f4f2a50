using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using static Netcd.Wal.Tests.WalTestLog;

namespace Netcd.Wal.Tests;

/// <summary>Entries are read back from a log that is open for writing.</summary>
public sealed class EntryReaderTests
{
    [Fact]
    public void Entries_are_read_in_pieces_across_segments_while_the_log_grows()
    {
        var disk = NewDisk();
        using var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments);
        var reader = new EntryReader(disk, WalPath);
        var next = 1UL;
        for (ulong index = 1; index <= 60; index++)
        {
            AppendAndPersist(log, NewState(index), NewEntry(index, bytes: 500));
            if (index % 10 == 0)
            {
                // Four fit into a piece, and some pieces cross the end of a segment.
                while (next <= index)
                {
                    var piece = reader.Read(new LogIndex(next), new LogIndex(index + 1), new Term(1), 1600);
                    Assert.Equal(Text(Expected(next, Math.Min(index, next + 3))), Text(piece));
                    Assert.All(piece, entry => Assert.Equal(NewEntry(entry.Index.Value, 1, 500).Data, entry.Data));
                    next += (ulong)piece.Count;
                }
            }
        }

        Assert.True(disk.List(WalPath).Count > 5);
        Assert.Equal("1/7 1/8", Text(reader.Read(new LogIndex(7), new LogIndex(9), new Term(1), 1600)));
    }

    [Theory]
    [InlineData(1, 6)]
    [InlineData(2, 0)]
    public void Entries_that_were_overwritten_in_their_own_term_are_reported(ulong term, ulong ambiguous)
    {
        var disk = NewDisk();
        using var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments);
        AppendAndPersist(log, NewState(1), Expected(1, 6));
        AppendAndPersist(log, NewState(3, term), NewEntry(3, term, bytes: 7));
        Assert.Equal(ambiguous, WriteAheadLog.Read(disk, WalPath, WalSnapshot.Start).AmbiguousIndex.Value);
    }

    [Fact]
    public void Overwritten_entries_are_skipped()
    {
        var disk = NewDisk();
        using var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments);
        AppendAndPersist(log, NewState(1), Expected(1, 6));
        AppendAndPersist(log, NewState(1, term: 2), NewEntry(3, 2), NewEntry(4, 2));
        AppendAndPersist(log, NewState(1, term: 3), NewEntry(3), NewEntry(4), NewEntry(5, 3), NewEntry(6, 3));
        var reader = new EntryReader(disk, WalPath);
        Assert.Equal(
            "1/2 1/3 1/4", Text(reader.Read(new LogIndex(2), new LogIndex(5), new Term(1), long.MaxValue)));
        Assert.Equal("3/5 3/6", Text(reader.Read(new LogIndex(5), new LogIndex(7), new Term(3), long.MaxValue)));
    }

    [Fact]
    public void A_missing_entry_and_a_damaged_one_are_refused()
    {
        var disk = NewDisk();
        using var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments);
        AppendAndPersist(log, NewState(3), Expected(1, 3));
        var reader = new EntryReader(disk, WalPath);
        var missing = Assert.Throws<CorruptionException>(
            () => reader.Read(new LogIndex(3), new LogIndex(5), new Term(1), long.MaxValue));
        Assert.Equal("wal: entry 4 is missing", missing.Problem);
        using (var file = disk.Open($"{WalPath}/{disk.List(WalPath)[^1]}", DiskOpenMode.ReadWrite))
        {
            file.Write(log.Offset - 60, [1, 2, 3]);
        }

        Assert.Throws<CorruptionException>(
            () => reader.Read(new LogIndex(1), new LogIndex(4), new Term(1), long.MaxValue));
    }

    [Fact]
    public void The_start_of_the_last_segments_follows_cuts_and_releases()
    {
        var disk = NewDisk();
        using var log = WriteAheadLog.Create(disk, WalPath, "m"u8, SmallSegments);
        Assert.Equal(LogIndex.Zero, log.StartOfLast(1));
        for (ulong index = 1; index <= 10; index++)
        {
            AppendAndPersist(log, NewState(index), NewEntry(index, bytes: 5000));
        }

        Assert.Equal(new LogIndex(10), log.StartOfLast(1));
        Assert.Equal(new LogIndex(8), log.StartOfLast(3));
        Assert.Equal(LogIndex.Zero, log.StartOfLast(20));
        log.ReleaseTo(new LogIndex(6));
        Assert.Equal(new LogIndex(4), log.StartOfLast(20));
    }

    [Fact]
    public void A_segment_whose_first_entry_was_cut_off_is_no_start()
    {
        // Found by the simulator with seed 230073513. A member waited for that entry before it deleted a damaged segment.
        using var log = WriteAheadLog.Create(NewDisk(), WalPath, "m"u8, SmallSegments);
        for (ulong index = 1; index <= 10; index++)
        {
            AppendAndPersist(log, NewState(0), NewEntry(index, bytes: 5000));
        }

        Assert.Equal(new LogIndex(10), log.StartAfter(8));
        Assert.Equal(new LogIndex(11), log.StartAfter(9));
        Assert.Null(log.StartAfter(10));

        AppendAndPersist(log, NewState(0) with { Term = new Term(2) }, new Entry(new Term(2), new LogIndex(3), EntryType.Normal, default));
        Assert.Null(log.StartAfter(8));

        Assert.NotNull(log.TryStartSegment());
        Assert.Equal(new LogIndex(4), log.StartAfter(8));
    }

    private static Entry[] Expected(ulong first, ulong last) =>
        [.. Enumerable.Range((int)first, (int)(last - first + 1)).Select(index => NewEntry((ulong)index, bytes: 500))];
}
