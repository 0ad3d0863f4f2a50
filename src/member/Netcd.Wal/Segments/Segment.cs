using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Disk;

namespace Netcd.Wal.Segments;

/// <summary>
/// An open segment file, locked if the log is open for writing. Its blocks are reserved at creation.
/// <see cref="ZeroStep"/> fills a window ahead of the write position with zeros, because fdatasync must also commit the
/// file system's metadata if blocks are written for the first time (measured for 4 KiB: 309 against 201 microseconds).
/// </summary>
/// <remarks>
/// Another thread writes the zeros. The appender claims its bytes first, and only the appender syncs, so it gets every
/// error of the disk.
/// </remarks>
internal sealed class Segment(SegmentName name, string path, IDiskFile file, long zeroedTo) : IDisposable
{
    // One step must not delay an append for long: writing 256 KiB to the page cache takes about 0.1 ms.
    private const int ZeroStepBytesMax = 256 * 1024;

    private static readonly byte[] Zeros = new byte[ZeroStepBytesMax];

    // Held while zeros are written, and while an append that overtakes the zeroed part claims its bytes.
    private readonly Lock _zeroing = new();

    // All bytes below this offset are written or zeroed; it only grows while the segment is open. Written under
    // _zeroing, read by the appender without it.
    private long _zeroedTo = zeroedTo;

    // The end of the records, for assertions. Only the appender writes it. Invariant: _end <= _zeroedTo.
    private long _end;
    private volatile bool _isDirty;

    internal SegmentName Name { get; } = name;

    internal string Path { get; } = path;

    internal IDiskFile File { get; } = file;

    /// <summary>Whether a sync has ended since records were last written. Only for assertions.</summary>
    internal bool IsSynced => !_isDirty;

    /// <summary>Whether it takes no records: it is full, or was opened and not continued.</summary>
    internal bool IsClosed => Volatile.Read(ref _zeroedTo) == long.MaxValue;

    private static int WalZeroStepBytes => Knob.Of(ZeroStepBytesMax, least: 512);

    public void Dispose() => File.Dispose();

    /// <summary>Writes records. If they reach beyond the zeroed part, later zeros skip their bytes.</summary>
    internal void Write(long offset, ReadOnlySpan<byte> records)
    {
        Invariant.Check(!IsClosed, $"{Path} is written although it is closed");
        Invariant.Check(offset == _end, $"{Path} is written at {offset}, but its records end at {_end}");
        var end = offset + records.Length;
        if (end > Volatile.Read(ref _zeroedTo))
        {
            lock (_zeroing)
            {
                _zeroedTo = Math.Max(_zeroedTo, end);
            }
        }

        Volatile.Write(ref _end, end);
        _isDirty = true;
        File.Write(offset, records);
    }

    /// <summary>
    /// Only the appender may call it. The kernel reports lost data only once, so another thread's sync could take the
    /// error that the appender must get.
    /// </summary>
    internal void Sync()
    {
        File.SyncData();
        _isDirty = false;
    }

    /// <summary>
    /// Writes the next zeros if a whole step is missing of <paramref name="aheadBytes"/> ahead of the write position;
    /// false if there was nothing to do. It only starts them on their way to the disk. A sync of its own would delay
    /// the appender's, and so would a few zeros after each record.
    /// </summary>
    internal bool ZeroStep(long writePosition, long aheadBytes)
    {
        long start, length;
        lock (_zeroing)
        {
            // Negative by far once the segment is closed.
            start = _zeroedTo;
            length = Math.Min(Math.Min(WalZeroStepBytes, aheadBytes), File.Length - start);
            if (length <= 0 || start + length > writePosition + aheadBytes)
            {
                return false;
            }

            Invariant.Check(start >= Volatile.Read(ref _end), $"zeros at {start} would erase records");
            File.Write(start, Zeros.AsSpan(0, (int)length));
            _zeroedTo += length;
        }

        File.BeginSync(start, length);
        return true;
    }

    /// <summary>Truncates a full segment at its write position and ends the zeroing.</summary>
    internal void Close(long length)
    {
        Invariant.Check(length == _end, $"{Path} is cut at {length}, but its records end at {_end}");
        lock (_zeroing)
        {
            _zeroedTo = long.MaxValue;
            File.SetLength(length);
        }

        Sync();
    }

    /// <summary>Writes the right length over a damaged one, so that etcd can read the segment too.</summary>
    internal void Correct(WrongLength wrong)
    {
        Span<byte> field = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(field, wrong.Right);
        File.Write(wrong.Offset, field);
        Sync();
    }

    internal Segment Renamed(SegmentName name, string path)
    {
        File.NoteRename(path);
        lock (_zeroing)
        {
            return new Segment(name, path, File, _zeroedTo) { _end = _end, _isDirty = _isDirty };
        }
    }

    /// <summary>
    /// Erases everything after the last valid record. Parts of a torn write may follow a zero length, and after further
    /// appends they would be read as records.
    /// </summary>
    internal void ZeroToEnd(long offset, long lengthMin)
    {
        lock (_zeroing)
        {
            var length = Math.Max(File.Length, lengthMin);
            File.SetLength(offset);
            File.Allocate(length);
            _zeroedTo = _end = offset;
        }

        Sync();
    }
}
