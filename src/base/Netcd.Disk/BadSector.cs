using Netcd.Base;

namespace Netcd.Disk;

/// <summary>
/// Bytes that the device cannot deliver. Btrfs, ZFS and dm-integrity also report a flipped bit in that way. It is
/// damage like any other.
/// </summary>
public static class BadSector
{
    /// <summary>Whether a read has failed for that reason.</summary>
    /// <remarks>The numbers are EIO, EBADE, ENODATA, EBADMSG, EILSEQ, EUCLEAN and EREMOTEIO.</remarks>
    public static bool Explains(Exception failure) =>
        failure is IOException { HResult: 5 or 52 or 61 or 74 or 84 or 117 or 121 };

    public static CorruptionException At(string path, long offset) =>
        new($"{path}: offset {offset}", "the disk cannot read it (input/output error)");

    /// <summary>Does what <see cref="IDiskFile.Read"/> does, but gives zeros for blocks with bad sectors.</summary>
    public static int ReadAround(IDiskFile file, long offset, Span<byte> buffer)
    {
        try
        {
            return file.Read(offset, buffer);
        }
        catch (IOException failure) when (Explains(failure))
        {
            buffer = buffer[..(int)Math.Clamp(file.Length - offset, 0, buffer.Length)];
            var first = BlockMemory.BlockBytes - (int)(offset % BlockMemory.BlockBytes);
            if (buffer.Length <= first)
            {
                buffer.Clear();
                return buffer.Length;
            }

            for (var start = first - BlockMemory.BlockBytes; start < buffer.Length; start += BlockMemory.BlockBytes)
            {
                var (from, to) = (Math.Max(0, start), Math.Min(start + BlockMemory.BlockBytes, buffer.Length));
                ReadAround(file, offset + from, buffer[from..to]);
            }

            return buffer.Length;
        }
    }

    /// <summary>The error that a read of a file gets for one.</summary>
    internal static IOException ReadError(string path) => new($"read {path}: input/output error", 5);

    /// <summary>Does what <see cref="IDiskFile.Read"/> does.</summary>
    /// <exception cref="CorruptionException">There is a bad sector.</exception>
    public static int Read(IDiskFile file, long offset, Span<byte> buffer)
    {
        try
        {
            return file.Read(offset, buffer);
        }
        catch (IOException failure) when (Explains(failure))
        {
            throw At(file.Path, offset);
        }
    }
}
