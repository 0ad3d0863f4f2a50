using System.Runtime.CompilerServices;

namespace Netcd.Disk.Unsafe;

/// <summary>
/// Loads the pages of a mapped file before they are touched. If the device cannot read a page, a touch ends the process
/// with SIGBUS, whereas a system call only fails. Thread safe.
/// </summary>
/// <remarks>
/// It remembers a loaded page for a minute at most. So a signal is still possible if the page leaves the cache and its
/// sector goes bad within that minute. The next start then finds the sector.
/// </remarks>
internal sealed class MapGuard : IDisposable
{
    private const int PageShift = 12;
    private const int PageBytes = 1 << PageShift;

    // The system maps that much around a page anyway.
    private const int BlockShift = 16;
    private const int BlockBytes = 1 << BlockShift;

    private readonly Func<long, int, bool> _tryLoad;
    private readonly Func<long, int, bool>? _isCached;
    private readonly Timer _timer;

    // A bit for each loaded page of a block. A race can only lose bits, which costs another load.
    private ushort[] _loaded = [];

    /// <param name="tryLoad">Brings a range of at most 64 KiB into the page cache; false if it cannot be read.</param>
    /// <param name="isCached">Whether loading a range needs no disk; null if that is unknown.</param>
    /// <param name="memory">How long a page counts as loaded; null for a minute.</param>
    internal MapGuard(
        Func<long, int, bool> tryLoad, Func<long, int, bool>? isCached = null, TimeSpan? memory = null)
    {
        (_tryLoad, _isCached) = (tryLoad, isCached);
        var period = memory ?? TimeSpan.FromMinutes(1);
        using (ExecutionContext.SuppressFlow())
        {
            _timer = new Timer(_ => Forget(), null, period, period);
        }
    }

    /// <summary>Loads a range of at most 64 KiB by reading it. It counts as loaded if the file is closed.</summary>
    internal static bool TryRead(FileRead read, long offset, int length)
    {
        var buffer = System.Buffers.ArrayPool<byte>.Shared.Rent(length);
        try
        {
            return read(offset, buffer.AsSpan(0, length)) == length;
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            return !BadSector.Explains(failure);
        }
        finally
        {
            System.Buffers.ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    internal delegate int FileRead(long offset, Span<byte> buffer);

    /// <summary>Returns the offset of the first page in a range that cannot be read; -1 if there is none.</summary>
    /// <param name="offset">The start of the range.</param>
    /// <param name="length">Its length.</param>
    /// <param name="limit">The end of the file's part of the mapping. Nothing after it is loaded.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal long FindBad(long offset, int length, long limit)
    {
        var (loaded, block) = (_loaded, offset >> BlockShift);
        return (ulong)block < (ulong)loaded.Length && loaded[block] == ushort.MaxValue
            && (offset + length - 1) >> BlockShift == block
            ? -1
            : Load(offset, Math.Min(offset + length, limit), limit);
    }

    /// <summary>Call it before pages are dropped from the cache.</summary>
    internal void Forget() => Array.Clear(_loaded);

    public void Dispose() => _timer.Dispose();

    private static ushort Pages(long start, long end) =>
        (ushort)((2 << (int)(((end - 1) % BlockBytes) >> PageShift)) - (1 << (int)((start % BlockBytes) >> PageShift)));

    private long Load(long offset, long end, long limit)
    {
        var loaded = _loaded;
        if ((long)loaded.Length << BlockShift < end)
        {
            Array.Resize(ref loaded, (int)(limit >> BlockShift) + 1);
            _loaded = loaded;
        }

        for (var block = offset >> BlockShift; offset < end; offset = ++block << BlockShift)
        {
            var (start, stop) = (block << BlockShift, Math.Min((block + 1) << BlockShift, limit));

            // Neighbours that are not cached would cost reads of the disk, which the caller has taken care to avoid.
            if (loaded[block] == 0 && _isCached?.Invoke(start, (int)(stop - start)) != false
                && _tryLoad(start, (int)(stop - start)))
            {
                loaded[block] = Pages(start, stop);
            }

            // A bad neighbour is no finding, and a device may take seconds for each attempt to read it.
            stop = Math.Min(stop, end);
            var lacksPages = (Pages(offset, stop) & ~loaded[block]) != 0;
            for (var page = offset & -PageBytes; lacksPages && page < stop; page += PageBytes)
            {
                var bit = Pages(page, page + 1);
                if ((loaded[block] & bit) == 0 && !_tryLoad(page, (int)Math.Min(PageBytes, limit - page)))
                {
                    return page;
                }

                loaded[block] |= bit;
            }
        }

        return -1;
    }
}
