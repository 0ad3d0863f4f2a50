using Netcd.Disk;

namespace Netcd.Fuzzing.Files;

/// <summary>A file of an <see cref="ArrayDisk"/>, which is also its own mapping.</summary>
internal sealed class ArrayFile(string path, byte[] bytes) : IDiskFile, IMappedFile
{
    private byte[] _bytes = bytes;

    public string Path => path;

    public long Length => _bytes.Length;

    public long ReservedBytes => long.MaxValue;

    public long MappedBytes => Length;

    public int Read(long offset, Span<byte> buffer)
    {
        var rest = _bytes.AsSpan((int)Math.Min(offset, Length));
        var count = Math.Min(rest.Length, buffer.Length);
        rest[..count].CopyTo(buffer);
        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        Allocate(offset + data.Length);
        data.CopyTo(_bytes.AsSpan((int)offset));
    }

    public void SetLength(long length) => Array.Resize(ref _bytes, checked((int)length));

    public void Allocate(long length) => SetLength(Math.Max(length, Length));

    public ReadOnlySpan<byte> Slice(long offset, int length) => _bytes.AsSpan(checked((int)offset), length);

    public bool TryLock(DiskLock kind) => true;

    // An array needs no sync, lock, hint or release.
    public void BeginSync(long offset, long length) { }

    public void SyncData() { }

    public void Unlock(DiskLock kind) { }

    public void Grow(long length) { }

    public void LockMemory() { }

    public void Prefetch(long offset, int length) { }

    public void Dispose() { }
}
