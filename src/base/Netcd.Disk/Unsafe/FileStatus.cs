using Netcd.Disk.Managed;
using Netcd.Native;

namespace Netcd.Disk.Unsafe;

/// <summary>The type of the file at a path, after following links, and the number of a file's names.</summary>
internal static class FileStatus
{
    internal const int Missing = 0;
    internal const int Directory = 0x4000;
    internal const int Regular = 0x8000;
    internal const int Socket = 0xC000;

    private const int Device = 0x2000;
    private const int TypeMask = 0xF000;

    // AT_EMPTY_PATH
    private const int EmptyPath = 0x1000;

    // Offset of the mode in struct statx, equal on all processors.
    private const int ModeOffset = 28;

    /// <summary>The S_IFMT bits of the file's mode; <see cref="Missing"/> also if the file cannot be reached.</summary>
    internal static int TypeOf(string path)
    {
        if (!NativeCalls.AreOn)
        {
            return System.IO.Directory.Exists(path) ? Directory
                : ManagedDisk.IsDevice(path) ? Device
                : ManagedDisk.Instance.FileExists(path) ? Regular
                : Missing;
        }

        Span<byte> status = stackalloc byte[256];
        return NativeMethods.Status(
            NativeMethods.CurrentDirectory, path, 0, NativeMethods.StatusType, ref status[0]) == 0
            ? BitConverter.ToUInt16(status[ModeOffset..]) & TypeMask
            : Missing;
    }

    /// <summary>Whether a path leads to an open file; true also if the system does not say.</summary>
    internal static bool IsAt(int descriptor, string path)
    {
        // STATX_INO, and the places of the inode's and the device's numbers.
        const uint Inode = 0x100;
        var (inode, device) = (32..40, 136..144);
        Span<byte> open = stackalloc byte[256];
        Span<byte> named = stackalloc byte[256];
        byte empty = 0;
        return NativeMethods.Status(descriptor, in empty, EmptyPath, Inode, ref open[0]) != 0
            || (NativeMethods.Status(NativeMethods.CurrentDirectory, path, 0, Inode, ref named[0]) == 0
                && open[inode].SequenceEqual(named[inode]) && open[device].SequenceEqual(named[device]));
    }

    /// <summary>Whether the file system says that it ignores O_DIRECT for an open file, as ext4 can.</summary>
    /// <remarks>It asks for STATX_DIOALIGN, and reads the alignment of offsets.</remarks>
    internal static bool IgnoresDirect(int descriptor) => FieldOf(descriptor, mask: 0x2000, offset: 156) == 0;

    /// <summary>Number of names of an open file (STATX_NLINK); null if the system does not say.</summary>
    internal static uint? LinksOf(int descriptor) => FieldOf(descriptor, mask: 4, offset: 16);

    // The first field of struct statx says which others are valid.
    private static uint? FieldOf(int descriptor, uint mask, int offset)
    {
        Span<byte> status = stackalloc byte[256];
        byte empty = 0;
        return NativeMethods.Status(descriptor, in empty, EmptyPath, mask, ref status[0]) == 0
            && (BitConverter.ToUInt32(status) & mask) != 0
            ? BitConverter.ToUInt32(status[offset..])
            : null;
    }
}
