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

    // STATX_INO and STATX_NLINK, and the offset of the latter.
    private const uint Inode = 0x100;
    private const uint Links = 4;
    private const int LinksOffset = 16;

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

    /// <summary>The second in which a file was last changed or renamed (STATX_CTIME); null if unknown.</summary>
    internal static DateTimeOffset? ChangeTimeOf(string path)
    {
        const int SecondsOffset = 96;
        Span<byte> status = stackalloc byte[256];
        return NativeCalls.AreOn
            && NativeMethods.Status(NativeMethods.CurrentDirectory, path, 0, 0x80, ref status[0]) == 0
                ? DateTimeOffset.FromUnixTimeSeconds(BitConverter.ToInt64(status[SecondsOffset..]))
                : null;
    }

    /// <summary>Whether a path leads to an open file; true also if the system does not say.</summary>
    internal static bool IsAt(int descriptor, string path)
    {
        Span<byte> open = stackalloc byte[256];
        Span<byte> named = stackalloc byte[256];
        byte empty = 0;
        return NativeMethods.Status(descriptor, in empty, EmptyPath, Inode, ref open[0]) != 0
            || (NativeMethods.Status(NativeMethods.CurrentDirectory, path, 0, Inode, ref named[0]) == 0
                && AreSame(open, named));
    }

    /// <summary>Whether two paths lead to one file; null if one is missing, or deleted but still mounted.</summary>
    internal static bool? AreSame(string one, string other)
    {
        Span<byte> first = stackalloc byte[256];
        Span<byte> second = stackalloc byte[256];
        return NativeMethods.Status(NativeMethods.CurrentDirectory, one, 0, Inode | Links, ref first[0]) == 0
            && NativeMethods.Status(NativeMethods.CurrentDirectory, other, 0, Inode, ref second[0]) == 0
            && BitConverter.ToUInt32(first[LinksOffset..]) > 0
                ? AreSame(first, second)
                : null;
    }

    /// <summary>Whether the file system says that it ignores O_DIRECT for an open file, as ext4 can.</summary>
    /// <remarks>It asks for STATX_DIOALIGN, and reads the alignment of offsets.</remarks>
    internal static bool IgnoresDirect(int descriptor) => FieldOf(descriptor, mask: 0x2000, offset: 156) == 0;

    /// <summary>Number of names of an open file (STATX_NLINK); null if the system does not say.</summary>
    internal static uint? LinksOf(int descriptor) => FieldOf(descriptor, Links, LinksOffset);

    // The places of the inode's and the device's numbers.
    private static bool AreSame(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        one[32..40].SequenceEqual(other[32..40]) && one[136..144].SequenceEqual(other[136..144]);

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
