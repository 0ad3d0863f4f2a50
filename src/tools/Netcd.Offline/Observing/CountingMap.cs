using Netcd.Disk;

namespace Netcd.Offline.Observing;

/// <summary>
/// Reports how much of a mapped file was read at least once. That gives progress to code that reports none, such as
/// the check of pages. Free pages are never read, so the count may end below the length. Thread safe.
/// </summary>
internal sealed class CountingMap(IMappedFile map, long lengthBytes, Action<long, long> progress) : IMappedFile
{
    private const int ChunkBytes = 64 * 1024;

    private readonly bool[] _isRead = new bool[(lengthBytes / ChunkBytes) + 1];
    private readonly Lock _lock = new();
    private long _doneBytes;

    public long ReservedBytes => map.ReservedBytes;

    public long MappedBytes => map.MappedBytes;

    public void Grow(long length) => map.Grow(length);

    public void LockMemory() => map.LockMemory();

    public void Prefetch(long offset, int length) => map.Prefetch(offset, length);

    public void ReadAhead(long offset, int length) => map.ReadAhead(offset, length);

    public ReadOnlySpan<byte> Slice(long offset, int length)
    {
        var bytes = map.Slice(offset, length);
        for (var chunk = offset / ChunkBytes; chunk * ChunkBytes < Math.Min(offset + length, lengthBytes); chunk++)
        {
            if (!_isRead[chunk])
            {
                Count(chunk);
            }
        }

        return bytes;
    }

    public void Dispose() => map.Dispose();

    private void Count(long chunk)
    {
        lock (_lock)
        {
            if (!_isRead[chunk])
            {
                _isRead[chunk] = true;
                _doneBytes = Math.Min(_doneBytes + ChunkBytes, lengthBytes);
                progress(_doneBytes, lengthBytes);
            }
        }
    }
}
