namespace Netcd.Disk;

/// <summary>An open file. Reads and writes are positioned (no cursor) and may come from several threads.</summary>
public interface IDiskFile : IDisposable
{
    string Path { get; }

    /// <summary>Current length in bytes.</summary>
    long Length { get; }

    /// <summary>
    /// Whether the file has no name left and is open only through this object, so that nobody else can read it. False
    /// if that is not certain.
    /// </summary>
    bool IsOrphan => false;

    /// <summary>
    /// An offset from which on the file has only zeros, because that space was never written. It is the length if the
    /// file system does not tell.
    /// </summary>
    long DataEnd() => Length;

    /// <summary>Reads until the buffer is full or the file ends; returns the bytes read.</summary>
    int Read(long offset, Span<byte> buffer);

    /// <summary>Writes all of the data or throws.</summary>
    void Write(long offset, ReadOnlySpan<byte> data);

    /// <summary>Truncates the file, or extends it with a hole that reads as zeros.</summary>
    void SetLength(long length);

    /// <summary>
    /// Extends the file to <paramref name="length"/> with blocks reserved on disk (fallocate; falls back to
    /// <see cref="SetLength"/> if the file system does not support it). A full disk makes this call fail, not a later
    /// write.
    /// </summary>
    void Allocate(long length);

    /// <summary>
    /// Starts writing these bytes to disk, so that <see cref="SyncData"/> has less to wait for. Call it for bytes that
    /// were written and will not change soon. This is a hint: it guarantees nothing and never fails.
    /// </summary>
    void BeginSync(long offset, long length);

    /// <summary>
    /// Waits until the device has taken these bytes, so that a writer does not get ahead of it. They are not durable
    /// yet. A failure counts as one of <see cref="SyncData"/>, which will not report it again.
    /// </summary>
    void WaitForWrites(long offset, long length)
    {
        // Only a real file is written in the background.
    }

    /// <summary>
    /// Does what <see cref="Read"/> does, but gets the bytes from the device, and leaves the page cache as it is. Null
    /// if the file system cannot do that. <see cref="CachedBytes.ReadDevice"/> works on all.
    /// </summary>
    int? TryReadDevice(long offset, Span<byte> buffer) => null;

    /// <summary>
    /// Drops synced bytes from the page cache, so that the next read gets them from the device. This is a hint, and
    /// never fails. The system keeps pages that are mapped, and units of the cache that lie partly outside the range.
    /// </summary>
    void DropCache(long offset, long length)
    {
        // Not every system offers that.
    }

    /// <summary>
    /// fdatasync: once this returns, all data written before it and the file's length survive a power failure. If it
    /// fails, nobody knows what reached the disk: the caller must stop and never retry.
    /// </summary>
    void SyncData();

    /// <summary>
    /// Call it after renaming the file while it is open. <see cref="Path"/> and later errors then have the new name.
    /// </summary>
    void NoteRename(string path)
    {
        // Only a file on a real disk has a name that an operator looks for.
    }

    /// <summary>Tries to lock the whole file without waiting; false if another process holds it.</summary>
    bool TryLock(DiskLock kind);

    void Unlock(DiskLock kind);
}
