namespace Netcd.Disk;

/// <summary>
/// After a failed sync, Linux keeps the pages in its cache and calls them clean. The next process reads them, its own
/// sync succeeds without writing them, and the next reboot loses them. So a start writes again whatever it relies on
/// and cannot prove to be synced.
/// </summary>
public static class CachedBytes
{
    // The largest page, and the largest unit of the page cache. The system only drops whole units.
    private const int PageBytesMax = 64 * 1024;
    private const int UnitBytesMax = 2 * 1024 * 1024;

    /// <summary>Writes a range of a file over itself. The caller must hold the file's lock, and then sync.</summary>
    public static void Rewrite(IDiskFile file, long offset, long length)
    {
        var end = (offset + length + PageBytesMax - 1) / PageBytesMax * PageBytesMax;
        var position = offset / PageBytesMax * PageBytesMax;
        var buffer = GC.AllocateUninitializedArray<byte>((int)Math.Min(UnitBytesMax, end - position));
        while (position < end)
        {
            var unit = position / UnitBytesMax * UnitBytesMax;
            var next = Math.Min(end, unit + UnitBytesMax);
            var read = file.Read(position, buffer.AsSpan(0, (int)(next - position)));

            // The file system may also be wrong about the blocks behind those pages, until it looks them up again.
            file.DropCache(unit, UnitBytesMax);
            file.Write(position, buffer.AsSpan(0, read));
            position = next;
        }
    }
}
