using Netcd.Base;
using Netcd.Disk.Unsafe;

namespace Netcd.Disk;

/// <summary>
/// A file's contents with this process's changes. Changed pages are copies in memory; all others are those of the
/// underlying file, which no other process may truncate in the meantime.
/// </summary>
internal sealed class OverlayImage : IFileImage
{
    // Address space for files that grow. Reserving it uses no memory.
    private const long ReserveBytesMin = 64L << 30;

    // Each one splits the mapping, and Linux allows a process about 65,000 mappings.
    private const int HolesMax = 1024;

    private readonly string _path;
    private readonly AddressRange _range;
    private readonly MapGuard _guard;
    private long _lengthBytes;

    // The bytes after these are not the underlying file's.
    private long _belowBytes;

    // Whole pages that may be used. Invariant: at least _lengthBytes.
    private long _mappedBytes;

    /// <param name="path">The path to show in errors.</param>
    /// <param name="below">The underlying file, which this object closes; null to start with an empty file.</param>
    internal OverlayImage(string path, RealDiskFile? below)
    {
        _path = path;
        Below = below;
        var length = below?.Length ?? 0;
        ReservedBytes = Math.Max(ReserveBytesMin, WholePages(length * 2));
        _range = new AddressRange(ReservedBytes);
        if (below is not null && length > 0)
        {
            _range.MapCopied(below.Descriptor, path, 0, length);
            CoverHoles(below, length);
        }

        _guard = new MapGuard( // It only loads bytes of a file below.
            (offset, count) => _range.TryLoad(offset, count) ?? MapGuard.TryRead(below!.Read, offset, count),
            _range.IsCached);
        _lengthBytes = _belowBytes = length;
        _mappedBytes = WholePages(length);
    }

    public IDiskFile? Below { get; }

    public long ReservedBytes { get; }

    public long LengthBytes => Volatile.Read(ref _lengthBytes);

    public int Read(long offset, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(LengthBytes - offset, 0, buffer.Length);
        Loaded(offset, count).CopyTo(buffer);
        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        if (offset + data.Length > _lengthBytes)
        {
            SetLength(offset + data.Length);
        }

        data.CopyTo(Loaded(offset, data.Length));
    }

    public void SetLength(long length)
    {
        var pages = WholePages(length);
        if (length < _lengthBytes)
        {
            // The truncated part must be zero if the file grows again.
            Loaded(length, (int)(pages - length)).Clear();
            _belowBytes = Math.Min(_belowBytes, length);
            if (pages < _mappedBytes)
            {
                _range.MapZeros(_path, pages, _mappedBytes - pages);
            }
        }
        else if (pages > _mappedBytes)
        {
            if (pages > ReservedBytes)
            {
                throw new IOException($"{_path}: {length} bytes exceed the {ReservedBytes} bytes reserved for changes");
            }

            _range.MapZeros(_path, _mappedBytes, pages - _mappedBytes);
            _mappedBytes = pages;
        }

        Volatile.Write(ref _lengthBytes, length);
    }

    public ReadOnlySpan<byte> Span(long offset, int length) =>
        _guard.FindBad(offset, length, _belowBytes) is >= 0 and var bad
            ? throw BadSector.At(_path, bad)
            : _range.Span(offset, length);

    public void Prefetch(long offset, int length) => _range.Prefetch(offset, length);

    public void LockMemory() => _range.LockMemory(_path, 0, _mappedBytes);

    public void Dispose()
    {
        _guard.Dispose();
        _range.Dispose();
        Below?.Dispose();
    }

    // A write reads the page too, to copy it.
    private Span<byte> Loaded(long offset, int length) => _guard.FindBad(offset, length, _belowBytes) < 0
        ? _range.WritableSpan(offset, length)
        : throw BadSector.ReadError(_path);

    // tmpfs allocates a page of a hole when a mapping touches it, even a private one. If it is full, the process dies
    // of SIGBUS. The last holes matter most, because a database grows into them.
    private void CoverHoles(RealDiskFile below, long length)
    {
        foreach (var hole in below.Descriptor.Holes().TakeLast(HolesMax))
        {
            var start = WholePages(hole.Start);
            var end = hole.End >= length ? WholePages(length) : hole.End - (hole.End % Environment.SystemPageSize);
            if (start < end)
            {
                _range.MapZeros(_path, start, end - start);
            }
        }
    }

    private static long WholePages(long length)
    {
        var page = (long)Environment.SystemPageSize;
        Invariant.Check(length >= 0 && length < long.MaxValue - page);
        return (length + page - 1) / page * page;
    }
}
