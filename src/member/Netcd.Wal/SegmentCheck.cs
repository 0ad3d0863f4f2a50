using Netcd.Base;
using Netcd.Disk;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// Reads the finished segments of a log in steps, and checks their records and the chain of checksums between them. The
/// log may be open for writing, and may be purged meanwhile. Not thread safe.
/// </summary>
/// <param name="disk">The disk with the log.</param>
/// <param name="directory">The log's directory.</param>
public sealed class SegmentCheck(IDisk disk, string directory) : IDisposable
{
    private readonly List<SegmentName> _names = SegmentList.All(disk, directory);
    private (IDiskFile File, SegmentReader Reader)? _open;
    private int _index;

    /// <summary>The damage in the newest damaged segment so far; null if there is none.</summary>
    public CorruptionException? Damage { get; private set; }

    /// <summary>The first entry after that segment, and the number of its own file.</summary>
    public (LogIndex NextIndex, ulong Sequence) Damaged { get; private set; }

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
        if (_index >= _names.Count - 1)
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
            (Damage, Damaged) = (damage, (_names[_index + 1].FirstIndex, _names[_index].Sequence));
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
            _open = (file, new SegmentReader(file, isLast: false, crc: 0));
        }

        var reader = _open.Value.Reader;
        for (var end = reader.Offset + bytes; reader.Offset < end;)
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
        if (_names[_index + 1].Sequence != _names[_index].Sequence + 1)
        {
            return;
        }

        using var file = disk.Open($"{directory}/{_names[_index + 1]}", DiskOpenMode.Read);
        var next = new SegmentReader(file, isLast: true, crc: 0);
        if (next.Next() == RecordStep.Record && next.Type == RecordType.Crc && next.Crc != reader.Crc)
        {
            reader.ThrowCorrupt("the segment ends before its last record");
        }
    }
}
