namespace Netcd.Disk;

/// <summary>A file of <see cref="OverlayDisk"/> that was changed or is open for changes.</summary>
internal sealed class OverlayFile(string path, IFileImage image) : IDiskFile
{
    public string Path { get; } = path;

    public long Length => Image.LengthBytes;

    internal IFileImage Image { get; } = image;

    public int Read(long offset, Span<byte> buffer) => Image.Read(offset, buffer);

    public void Write(long offset, ReadOnlySpan<byte> data) => Image.Write(offset, data);

    public void SetLength(long length) => Image.SetLength(length);

    public void Allocate(long length)
    {
        if (length > Length)
        {
            SetLength(length);
        }
    }

    public void BeginSync(long offset, long length)
    {
        // Nothing to sync, because changes exist only in memory.
    }

    public void SyncData()
    {
        // Nothing to sync, because changes exist only in memory.
    }

    /// <summary>
    /// Takes a shared lock on the underlying file, whichever kind is requested. Other programs can also read the file,
    /// but must wait to change it.
    /// </summary>
    public bool TryLock(DiskLock kind) => Image.Below?.TryLock(DiskLock.SharedFlock) ?? true;

    public void Unlock(DiskLock kind) => Image.Below?.Unlock(DiskLock.SharedFlock);

    public void Dispose()
    {
        // The contents belong to the disk, because the file may be opened again.
    }
}
