using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Disk;

/// <summary>Memory aligned to the blocks of a disk, as writes that bypass the page cache require.</summary>
public static class BlockMemory
{
    /// <summary>Offset, length and address of an uncached write must be multiples of this.</summary>
    public const int BlockBytes = 4096;

    /// <summary>Allocates memory that the garbage collector does not move, but frees as usual.</summary>
    /// <param name="lengthBytes">A multiple of <see cref="BlockBytes"/>.</param>
    public static Memory<byte> Allocate(int lengthBytes)
    {
        Invariant.Check(lengthBytes % BlockBytes == 0, $"{lengthBytes} bytes are not a multiple of the block size");
        var array = GC.AllocateUninitializedArray<byte>(lengthBytes + BlockBytes, pinned: true);
        var address = Marshal.UnsafeAddrOfPinnedArrayElement(array, 0);
        var start = (int)((BlockBytes - (address % BlockBytes)) % BlockBytes);
        return array.AsMemory(start, lengthBytes);
    }
}
