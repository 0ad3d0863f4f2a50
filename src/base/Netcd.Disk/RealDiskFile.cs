using Netcd.Disk.Unsafe;

namespace Netcd.Disk;

/// <summary>A file of <see cref="RealDisk"/>. Closing it releases its locks.</summary>
internal sealed class RealDiskFile(string path, FileDescriptor descriptor, bool isUncached = false) : IDiskFile
{
    // Held while an uncached file is written through the page cache, because concurrent writes slow each other down
    // there (1 GB: 0.6 s one after the other, 1.7 s with two at once).
    private readonly Lock _cached = new();

    // Changes only from true to false, with _cached held.
    private volatile bool _isDirect = isUncached && descriptor.IsDirect;

    public string Path { get; private set; } = path;

    public long Length => descriptor.Length();

    public bool IsOrphan => descriptor.IsUnlinked() && descriptor.IsOnlyOpen();

    internal FileDescriptor Descriptor => descriptor;

    public long DataEnd() => descriptor.DataEnd();

    public int Read(long offset, Span<byte> buffer)
    {
        if (_isDirect)
        {
            LeaveDirect();
        }

        return descriptor.Read(offset, buffer);
    }

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        if (!isUncached)
        {
            descriptor.Write(offset, data);
        }
        else if (!_isDirect || !IsBlocks(offset, data) || !descriptor.TryWriteDirect(offset, data))
        {
            lock (_cached)
            {
                LeaveDirect();
                descriptor.Write(offset, data);
            }
        }
    }

    public void SetLength(long length) => descriptor.Truncate(length);

    public void Allocate(long length)
    {
        if (!descriptor.TryAllocate(length) && Length < length)
        {
            descriptor.Truncate(length);
        }
    }

    public void BeginSync(long offset, long length)
    {
        if (!_isDirect)
        {
            descriptor.BeginSync(offset, length);
        }
    }

    public void WaitForWrites(long offset, long length) => descriptor.WaitForWrites(offset, length);

    public int? TryReadDevice(long offset, Span<byte> buffer) => DirectRead.TryRun(descriptor, offset, buffer);

    public void DropCache(long offset, long length) => descriptor.DropCache(offset, length);

    public void SyncData() => descriptor.SyncData();

    public void NoteRename(string path) => Path = descriptor.Path = path;

    public bool TryLock(DiskLock kind) => kind switch
    {
        DiskLock.Flock => descriptor.TryFlock(shared: false),
        DiskLock.SharedFlock => descriptor.TryFlock(shared: true),
        _ => descriptor.TryDescriptionLock(exclusive: true),
    };

    public void Unlock(DiskLock kind)
    {
        if (kind is DiskLock.Flock or DiskLock.SharedFlock)
        {
            descriptor.Unflock();
        }
        else
        {
            descriptor.TryDescriptionLock(exclusive: false);
        }
    }

    public void Dispose() => descriptor.Dispose();

    private static bool IsBlocks(long offset, ReadOnlySpan<byte> data) =>
        offset % BlockMemory.BlockBytes == 0 && data.Length % BlockMemory.BlockBytes == 0
        && FileDescriptor.IsAligned(data, BlockMemory.BlockBytes);

    private void LeaveDirect()
    {
        lock (_cached)
        {
            if (_isDirect)
            {
                descriptor.LeaveDirect();
                _isDirect = false;
            }
        }
    }
}
