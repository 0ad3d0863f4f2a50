using System.Buffers;
using Netcd.Native;

namespace Netcd.Disk.Unsafe;

/// <summary>Reads any range of an open file past the page cache, with O_DIRECT.</summary>
internal static class DirectRead
{
    private const int BlockBytes = BlockMemory.BlockBytes;

    /// <inheritdoc cref="IDiskFile.TryReadDevice"/>
    internal static unsafe int? TryRun(FileDescriptor file, long offset, Span<byte> buffer)
    {
        // Not kept open, because a file is freed in steps only if it has one descriptor.
        using var direct = file.TryReopenDirect();
        if (direct is null)
        {
            return null;
        }

        var skew = (int)(offset % BlockBytes);
        var length = (skew + buffer.Length + BlockBytes - 1) / BlockBytes * BlockBytes;
        var rented = ArrayPool<byte>.Shared.Rent(length + BlockBytes);
        try
        {
            fixed (byte* start = rented)
            {
                var blocks = rented.AsSpan((int)(-(nint)start & (BlockBytes - 1)), length);
                var count = Math.Clamp(direct.Read(offset - skew, blocks) - skew, 0, buffer.Length);
                blocks.Slice(skew, count).CopyTo(buffer);
                return count;
            }
        }
        catch (IOException refused) when (refused.HResult == Errno.InvalidArgument)
        {
            // The device's blocks are larger than assumed.
            return null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }
}
