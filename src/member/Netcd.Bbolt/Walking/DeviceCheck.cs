using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;
using Netcd.Disk;

namespace Netcd.Bbolt.Walking;

/// <summary>
/// A walk reads the page cache. This checks afterwards that the device has the same pages. It reads the file in order,
/// and compares sums, so it needs no page in the cache. The state's transaction must stay open. Not thread safe.
/// </summary>
/// <remarks>A page's checksum begins with its number, so swapped pages change a sum too.</remarks>
public sealed class DeviceCheck
{
    private readonly IDiskFile _file;
    private readonly PageSource _source;
    private readonly int _pageBytes;
    private readonly int _chunkPages;
    private readonly PageSet _pages;

    // For each chunk, the sum of the checksums of its pages in _pages.
    private readonly ulong[] _sums;
    private byte[]? _buffer;
    private int _chunk;

    internal DeviceCheck(IDiskFile file, PageSource source)
    {
        (_file, _source, _pageBytes) = (file, source, source.Meta.PageSizeBytes);
        _chunkPages = Math.Max(1, DeviceChunkBytes / _pageBytes);
        _pages = new PageSet((int)source.Meta.HighWaterMark);
        _sums = new ulong[(_pages.Pages + _chunkPages - 1) / _chunkPages];
    }

    // A direct read keeps a commit from writing to the file, so it must be short.
    private static int DeviceChunkBytes => Knob.Of(512 * 1024, least: 4096);

    /// <summary>Reads about this many more bytes. Returns false when the device has all pages of the walk.</summary>
    /// <exception cref="CorruptionException">It has other bytes, or cannot read them.</exception>
    /// <exception cref="ObjectDisposedException">The database was closed.</exception>
    public bool Continue(long bytes)
    {
        _buffer ??= new byte[_chunkPages * _pageBytes];
        for (; _chunk < _sums.Length && bytes > 0; _chunk++)
        {
            var (first, end) = (_chunk * _chunkPages, (int)Math.Min((_chunk + 1L) * _chunkPages, _pages.Pages));
            while (first < end && !_pages.Contains(first))
            {
                first++;
            }

            while (first < end && !_pages.Contains(end - 1))
            {
                end--;
            }

            bytes -= (end - first) * _pageBytes;
            if (first < end && Sum(first, end, _buffer) != _sums[_chunk])
            {
                throw new CorruptionException(
                    $"{_source.Path}: pages {first} to {end - 1}", "the disk has other bytes than the page cache had");
            }
        }

        return _chunk < _sums.Length;
    }

    /// <summary>Notes a page that the walk has read, with its overflow pages.</summary>
    internal void Note(ulong id, ReadOnlySpan<byte> bytes)
    {
        for (var page = (int)id; !bytes.IsEmpty; page++, bytes = bytes[_pageBytes..])
        {
            _pages.Add(page);
            _sums[page / _chunkPages] += Checksum(page, bytes);
        }
    }

    private uint Checksum(int page, ReadOnlySpan<byte> bytes) => Crc32C.Update((uint)page, bytes[.._pageBytes]);

    private ulong Sum(int first, int end, byte[] buffer)
    {
        var bytes = buffer.AsSpan(0, (end - first) * _pageBytes);
        var sum = 0UL;
        try
        {
            bytes[CachedBytes.ReadDevice(_file, (long)first * _pageBytes, bytes, _source.ReleasePages)..].Clear();
        }
        catch (CorruptionException) when (end - first > 1)
        {
            // A bad sector in a free page is harmless, because the next write replaces it.
            for (var page = first; page < end; page++)
            {
                sum += _pages.Contains(page) ? Sum(page, page + 1, buffer) : 0;
            }

            return sum;
        }

        for (var page = first; page < end; page++)
        {
            sum += _pages.Contains(page) ? Checksum(page, bytes[((page - first) * _pageBytes)..]) : 0;
        }

        return sum;
    }
}
