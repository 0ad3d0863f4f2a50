namespace Netcd.Disk;

/// <summary>The page cache can show bytes that the device does not have. This gets past it.</summary>
public static class CachedBytes
{
    // The largest unit of the page cache. The system only drops whole units.
    private const int UnitBytesMax = 2 * 1024 * 1024;

    /// <summary>
    /// Reads synced bytes from the device. Without direct reads it drops them from the cache first. The managed disk
    /// can do neither, and a file system with a cache of its own may still answer from that.
    /// </summary>
    /// <param name="file">The file.</param>
    /// <param name="offset">Where to begin.</param>
    /// <param name="buffer">Filled as far as the file reaches.</param>
    /// <param name="unmap">Releases the caller's mapped pages, which the system would not drop.</param>
    /// <exception cref="Base.CorruptionException">The bytes have a <see cref="BadSector"/>.</exception>
    public static int ReadDevice(IDiskFile file, long offset, Span<byte> buffer, Action? unmap = null)
    {
        try
        {
            if ((buffer.IsEmpty ? 0 : file.TryReadDevice(offset, buffer)) is { } read)
            {
                return read;
            }

            unmap?.Invoke();
            var (first, last) = (offset / UnitBytesMax, (offset + buffer.Length - 1) / UnitBytesMax);
            file.DropCache(first * UnitBytesMax, (last - first + 1) * UnitBytesMax);
            return file.Read(offset, buffer);
        }
        catch (IOException failure) when (BadSector.Explains(failure))
        {
            throw BadSector.At(file.Path, offset);
        }
    }

    /// <summary>Writes a range of a file over itself. The caller must hold the file's lock, and then sync.</summary>
    /// <remarks>
    /// After a failed sync, Linux keeps the pages in its cache and calls them clean. The next process reads them, its
    /// own sync succeeds without writing them, and the next reboot loses them. So a start writes again whatever it
    /// relies on and cannot prove to be synced.
    /// </remarks>
    public static void Rewrite(IDiskFile file, long offset, long length)
    {
        var page = Environment.SystemPageSize;
        var (position, end) = (offset / page * page, (offset + length + page - 1) / page * page);
        var buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(UnitBytesMax, end - position));
        while (position < end)
        {
            var unit = position / UnitBytesMax * UnitBytesMax;
            var next = Math.Min(end, unit + UnitBytesMax);
            var read = BadSector.Read(file, position, buffer.AsSpan(0, (int)(next - position)));

            // The file system may also be wrong about the blocks behind those pages, until it looks them up again.
            file.DropCache(unit, UnitBytesMax);
            file.Write(position, buffer.AsSpan(0, read));
            position = next;
        }
    }
}
