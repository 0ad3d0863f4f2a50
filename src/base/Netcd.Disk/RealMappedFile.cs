using System.Diagnostics.CodeAnalysis;
using Netcd.Base;
using Netcd.Disk.Unsafe;

namespace Netcd.Disk;

/// <summary>
/// A file mapped into a reserved range of addresses. One thread can grow it while others read. The file must not be
/// truncated below the mapped length, because reading past the end of a mapped file kills the process.
/// </summary>
internal sealed class RealMappedFile : IMappedFile
{
    private readonly RealDiskFile _file;
    private readonly AddressRange _range;
    private readonly MapGuard _guard;

    // Invariant: only grows; written by Grow under _growing, read by every Slice.
    private long _mappedBytes;
    private readonly Lock _growing = new();

    // Guarded by _growing.
    private bool _isMemoryLocked;

    internal RealMappedFile(RealDiskFile file, long reserveBytes)
    {
        _file = file;
        ReservedBytes = reserveBytes;
        _range = new AddressRange(reserveBytes);
        _guard = new MapGuard(
            (offset, length) => _range.TryLoad(offset, length) ?? MapGuard.TryRead(file.Read, offset, length),
            _range.IsCached);
        try
        {
            Grow(file.Length);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public long ReservedBytes { get; }

    public long MappedBytes => Volatile.Read(ref _mappedBytes);

    public void Grow(long length)
    {
        lock (_growing)
        {
            if (length > ReservedBytes)
            {
                throw new IOException(
                    $"{_file.Path}: {length} bytes exceed the {ReservedBytes} bytes reserved to map it");
            }

            Invariant.Check(length <= _file.Length, $"{_file.Path}: mapping {length} of {_file.Length} bytes");
            if (length <= _mappedBytes)
            {
                return;
            }

            // Map a partly mapped page again: the new mapping shows the same page of the page cache.
            var start = _mappedBytes - (_mappedBytes % Environment.SystemPageSize);
            _range.MapFile(_file.Descriptor, _file.Path, start, length - start);
            if (_isMemoryLocked)
            {
                _range.LockMemory(_file.Path, start, length - start);
            }

            Volatile.Write(ref _mappedBytes, length);
        }
    }

    public void LockMemory()
    {
        lock (_growing)
        {
            _isMemoryLocked = true;
            _range.LockMemory(_file.Path, 0, _mappedBytes);
        }
    }

    public void ReleasePages()
    {
        _guard.Forget();
        _range.ReleaseShared(MappedBytes);
    }

    public void ReadAhead(long offset, int length)
    {
        if (offset >= 0 && offset < MappedBytes)
        {
            var start = offset - (offset % Environment.SystemPageSize);
            _range.ReadAhead(start, Math.Min(offset + length, MappedBytes) - start);
        }
    }

    public ReadOnlySpan<byte> Slice(long offset, int length)
    {
        var mapped = MappedBytes;
        if (offset < 0 || length < 0 || offset > mapped - length)
        {
            ThrowOutOfRange(offset, length);
        }

        if (_guard.FindBad(offset, length, mapped) is >= 0 and var bad)
        {
            throw BadSector.At(_file.Path, bad);
        }

        return _range.Span(offset, length);
    }

    public void Prefetch(long offset, int length)
    {
        if (offset >= 0 && length > 0 && offset <= MappedBytes - length)
        {
            _range.Prefetch(offset, length);
        }
    }

    public void Dispose()
    {
        // Later calls of Slice throw instead of touching unmapped memory.
        Volatile.Write(ref _mappedBytes, 0);
        _guard.Dispose();
        _range.Dispose();
    }

    [DoesNotReturn]
    private void ThrowOutOfRange(long offset, int length) =>
        throw new ArgumentOutOfRangeException(
            nameof(offset), $"{_file.Path}: bytes {offset} to {offset + length} are outside the {MappedBytes} mapped");
}
