using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.TestKit;
using Netcd.Wal.Salvage;
using Netcd.Wal.Segments;

namespace Netcd.Wal.Tests;

/// <summary>A salvage must never pass on an entry that the log has replaced, or lose one without a sign.</summary>
public sealed class LogSalvageTests : IDisposable
{
    private readonly TemporaryDirectory _root = new();

    private string Folder => _root.File("wal");

    private string Segment => Directory.GetFiles(Folder, "*.wal").Single();

    [Fact]
    public void Entries_that_a_new_leader_has_replaced_are_left_out_even_if_the_new_ones_are_lost()
    {
        Write(log =>
        {
            Save(log, commit: 2, term: 2, 1, 2, 3, 4);
            Save(log, commit: 2, term: 3, 3, 4);
            Save(log, commit: 5, term: 3, 5, 6);
        });
        Assert.Equal("2/1 2/2 3/3 3/4 3/5 3/6", Read(out _));

        var bytes = File.ReadAllBytes(Segment);
        bytes.AsSpan(bytes.AsSpan().IndexOf("3/3"u8)..bytes.AsSpan().IndexOf("3/4"u8)).Clear();
        bytes[bytes.AsSpan().IndexOf("3/4"u8)] ^= 1;
        File.WriteAllBytes(Segment, bytes);
        Assert.Equal("2/1 2/2 3/5 3/6", Read(out var damaged));
        Assert.Equal([(new LogIndex(3), new LogIndex(4))], damaged.Holes(LogIndex.Zero, damaged.Last));
    }

    [Fact]
    public void Entries_that_a_snapshot_has_replaced_are_left_out()
    {
        Write(log =>
        {
            Save(log, commit: 2, term: 2, 1, 2, 3, 4, 5);
            log.SaveSnapshot(new WalSnapshot(new LogIndex(4), new Term(3), ConfState.Empty));
            Save(log, commit: 5, term: 3, 5);
        });
        Assert.Equal("2/1 2/2 3/5", Read(out _));
    }

    [Fact]
    public void No_flipped_bit_changes_an_entry_or_hides_a_loss()
    {
        Write(log => Enumerable.Range(1, 3).ToList().ForEach(index => Save(log, commit: index - 1, term: 2, index)));
        var sound = File.ReadAllBytes(Segment);
        for (var bit = 0; bit < 8 * (sound.AsSpan().LastIndexOfAnyExcept((byte)0) + 1); bit++)
        {
            var bytes = sound.ToArray();
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(Segment, bytes);
            var found = Read(out var log).Split(' ', StringSplitOptions.RemoveEmptyEntries);
            Assert.Subset(new HashSet<string>(["2/1", "2/2", "2/3"], StringComparer.Ordinal), found.ToHashSet(StringComparer.Ordinal));
            var isTold = log.Holes(LogIndex.Zero, log.Last).Count > 0 || log.IsEndLost || log.OddEnd is not null;
            Assert.True(found.Length == 3 || isTold, $"bit {bit}: {string.Join(' ', found)}");
        }
    }

    public void Dispose() => _root.Dispose();

    private static void Save(WriteAheadLog log, int commit, int term, params int[] indexes)
    {
        log.Append(
            new HardState(new Term((ulong)term), new MemberId(7), new LogIndex((ulong)commit)),
            [.. indexes.Select(index => new Entry(new Term((ulong)term), new LogIndex((ulong)index), EntryType.Normal, Encoding.ASCII.GetBytes($"{term}/{index}")))]);
        log.Persist();
    }

    private void Write(Action<WriteAheadLog> write)
    {
        using var log = WriteAheadLog.Create(RealDisk.Instance, Folder, "member"u8.ToArray(), default, [], new WalOptions { SegmentSizeBytes = 4096 });
        write(log);
    }

    private string Read(out DamagedLog log)
    {
        using var file = RealDisk.Instance.Open(Segment, DiskOpenMode.Read);
        var salvage = new LogSalvage();
        salvage.Add(default(SegmentName), file, isLast: true);
        log = salvage.Finish();
        return string.Join(' ', log.Read(LogIndex.Zero, log.Last).Select(static one => Encoding.ASCII.GetString(one.Data.Span)));
    }
}
