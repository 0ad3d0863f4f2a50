using System.Runtime.InteropServices;
using Netcd.Disk.Unsafe;
using Netcd.Native;

namespace Netcd.Disk;

/// <summary>The user and the group that own a file.</summary>
public readonly record struct FileOwner(uint User, uint Group)
{
    /// <summary>Returns the owner of a file, or null if its status cannot be read.</summary>
    public static FileOwner? Of(string path)
    {
        if (!NativeCalls.AreOn)
        {
            return null;
        }

        // Offsets in struct statx, equal on all processors.
        const int UserOffset = 20;
        const int GroupOffset = 24;
        Span<byte> status = stackalloc byte[256];
        var result = NativeMethods.Status(
            NativeMethods.CurrentDirectory, path, 0, NativeMethods.StatusOwner, ref status[0]);
        return result == 0
            ? new FileOwner(
                MemoryMarshal.Read<uint>(status[UserOffset..]), MemoryMarshal.Read<uint>(status[GroupOffset..]))
            : null;
    }

    /// <summary>Changes a file's owner to this one; false if the process is not allowed to.</summary>
    public bool TryGive(string path) => NativeMethods.ChangeOwner(path, User, Group) == 0;
}
