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

    // Held during a sync. It guards the failure of the first one that failed.
    private readonly Lock _syncing = new();
    private Exception? _syncFailure;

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
    /// Syncs the file, unless an earlier sync has failed. The kernel reports lost data only once. So if the sync of
    /// zeros got that error, the appender's sync would succeed although its records are lost.
    /// </summary>
    internal void Sync()
    {
        lock (_syncing)
        {
            if (_syncFailure is { } earlier)
            {
                throw new IOException($"an earlier sync failed: {earlier.Message}", earlier);
            }

            try
            {
                File.SyncData();
                _isDirty = false;
            }
            catch (Exception failure)
            {
                _syncFailure = failure;
                throw;
            }
        }
    }

    /// <summary>
    /// Writes the next zeros if fewer than <paramref name="aheadBytes"/> are zeroed ahead of the write position; false
    /// if there was nothing to do. The last step syncs them, so that the appender's sync does not have to.
    /// </summary>
    internal bool ZeroStep(long writePosition, long aheadBytes)
    {
        lock (_zeroing)
        {
            // Negative by far once the segment is closed.
            var missing = Math.Min(writePosition + aheadBytes, File.Length) - _zeroedTo;
            if (missing <= 0)
            {
                return false;
            }

            Invariant.Check(_zeroedTo >= Volatile.Read(ref _end), $"zeros at {_zeroedTo} would erase records");
            var length = (int)Math.Min(WalZeroStepBytes, missing);
            File.Write(_zeroedTo, Zeros.AsSpan(0, length));
            _zeroedTo += length;
            if (length < missing)
            {
                File.BeginSync(_zeroedTo - length, length);
                return true;
            }
        }

        Sync();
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
