using Netcd.Base;
using Netcd.Disk;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// Reads the segments of a log from the device in steps, and checks their records and the chain of checksums between
/// them. The log may be open for writing, and may be purged meanwhile. Not thread safe.
/// </summary>
/// <param name="disk">The disk with the log.</param>
/// <param name="directory">The log's directory.</param>
/// <param name="end">The <see cref="WriteAheadLog.End"/> of the log, up to which it reads.</param>
public sealed class SegmentCheck(IDisk disk, string directory, (ulong Sequence, long Offset) end) : IDisposable
{
    private readonly List<SegmentName> _names =
        SegmentList.All(disk, directory).FindAll(name => name.Sequence <= end.Sequence);

    private (IDiskFile File, SegmentReader Reader)? _open;
    private int _index;

    /// <summary>The damage in the newest damaged segment so far; null if there is none.</summary>
    public CorruptionException? Damage { get; private set; }

    /// <summary>The number of that segment.</summary>
    public ulong DamagedSequence { get; private set; }

    private bool IsAtLast => _index == _names.Count - 1;

    /// <summary>Deletes the segments up to a number, as far as the log has released them.</summary>
    public static void Drop(IDisk disk, string directory, ulong sequence)
    {
        var later = SegmentList.All(disk, directory).Count(name => name.Sequence > sequence);
        FilePurger.Purge(disk, directory, SegmentName.Suffix, later, onlyUnlocked: true);
    }

    /// <summary>Reads about this many more bytes. Returns false when it has read all.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool Continue(long bytes)
    {
        if (_index >= _names.Count)
        {
            return false;
        }

        try
        {
            if (ReadPiece(bytes))
            {
                return true;
            }
        }
        catch (Exception problem) when (problem is CorruptionException or IOException && IsPurged())
        {
            // A purge also shortens the file.
        }
        catch (CorruptionException damage)
        {
            (Damage, DamagedSequence) = (damage, _names[_index].Sequence);
        }

        Dispose();
        _index++;
        return true;
    }

    public void Dispose()
    {
        _open?.File.Dispose();
        _open = null;
    }

    private bool IsPurged() => !disk.FileExists($"{directory}/{_names[_index]}");

    // Returns whether the segment has more.
    private bool ReadPiece(long bytes)
    {
        if (_open is null)
        {
            var file = disk.Open($"{directory}/{_names[_index]}", DiskOpenMode.Read);
            var length = _names[_index].Sequence == end.Sequence ? end.Offset : file.Length;
            _open = (file, new SegmentReader(file, isLast: false, crc: 0, deviceBytes: length));
        }

        var reader = _open.Value.Reader;
        for (var stop = reader.Offset + bytes; reader.Offset < stop;)
        {
            if (reader.Next() != RecordStep.Record)
            {
                CheckEnd(reader);
                return false;
            }

            // netcd can read it, but etcd cannot.
            if (reader.WrongLength is not null)
            {
                reader.ThrowCorrupt("the record that ends here has a wrong length");
            }
        }

        return true;
    }

    // Zeros look like the end of a segment. The next one knows the checksum at the real end.
    private void CheckEnd(SegmentReader reader)
    {
        if (_names[_index].Sequence == end.Sequence ? reader.Offset < end.Offset : NextHasOtherCrc(reader.Crc))
        {
            reader.ThrowCorrupt("the segment ends before its last record");
        }
    }

    private bool NextHasOtherCrc(uint crc)
    {
        if (IsAtLast || _names[_index + 1].Sequence != _names[_index].Sequence + 1)
        {
            return false;
        }

        using var file = disk.Open($"{directory}/{_names[_index + 1]}", DiskOpenMode.Read);
        var next = new SegmentReader(file, isLast: true, crc: 0, deviceBytes: Math.Min(file.Length, Frame.SectorBytes));
        return next.Next() == RecordStep.Record && next.Type == RecordType.Crc && next.Crc != crc;
    }
}
