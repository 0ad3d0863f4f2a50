using Netcd.Base;

namespace Netcd.Disk;

/// <summary>A view of the memory that an <see cref="IFileImage"/> already has.</summary>
internal sealed class OverlayMap(IFileImage image) : IMappedFile
{
    private long _mappedBytes = image.LengthBytes;

    public long ReservedBytes => image.ReservedBytes;

    public long MappedBytes => Volatile.Read(ref _mappedBytes);

    public void Grow(long length)
    {
        Invariant.Check(length <= image.LengthBytes, $"mapping {length} of {image.LengthBytes} bytes");
        Volatile.Write(ref _mappedBytes, Math.Max(_mappedBytes, length));
    }

    public void LockMemory() => image.LockMemory();

    public ReadOnlySpan<byte> Slice(long offset, int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, MappedBytes - length);
        return image.Span(offset, length);
    }

    public void Prefetch(long offset, int length)
    {
        if (offset >= 0 && length > 0 && offset <= MappedBytes - length)
        {
            image.Prefetch(offset, length);
        }
    }

    public void Dispose() => Volatile.Write(ref _mappedBytes, 0);
}
