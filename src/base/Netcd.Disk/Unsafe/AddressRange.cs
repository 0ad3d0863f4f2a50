using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using Netcd.Native;

namespace Netcd.Disk.Unsafe;

/// <summary>
/// A range of addresses into which a file is mapped from its start. The pages behind the mapped part belong to the page
/// cache, except for copies that <see cref="MapCopied"/> makes of pages that are written; the rest of the range is
/// inaccessible and costs nothing, except under a limit on address space (RLIMIT_AS), which counts it. If such a limit
/// forbids the range, it is reserved piece by piece as the file grows, at an address that has room above it.
/// </summary>
internal sealed class AddressRange : SafeHandle
{
    private const int CacheLineBytes = 64;

    // Growing ranges start at multiples of this. The kernel assigns addresses from the top down, so these stay free.
    private const long SlotBytes = 64L << 30;
    private const int SlotsMax = 1024;

    // Reserved bytes. Changed by MapFile, which only one thread may call at a time.
    private nuint _length;

    internal AddressRange(long length)
        : base(NativeMethods.MapFailed, ownsHandle: true)
    {
        _length = (nuint)length;
        SetHandle(Reserve(0, _length));
        if (IsInvalid && Marshal.GetLastPInvokeError() == Errno.NoMemory)
        {
            _length = (nuint)Environment.SystemPageSize;
            SetHandle(ReserveInSlot(_length));
        }

        if (IsInvalid)
        {
            throw new IOException(
                $"mmap of {length} reserved bytes: {Marshal.GetLastPInvokeErrorMessage()}",
                Marshal.GetLastPInvokeError());
        }
    }

    public override bool IsInvalid => handle is 0 or NativeMethods.MapFailed;

    /// <summary>Maps the file's bytes [offset, offset + length) at the same offset of the range.</summary>
    internal void MapFile(FileDescriptor file, string path, long offset, long length)
    {
        ReserveUpTo((nuint)(offset + length), path);
        if (file.MapRead(handle + (nint)offset, length, offset) == NativeMethods.MapFailed)
        {
            throw NativeError.Last("mmap", path);
        }
    }

    /// <summary>The same, but what is written there stays in this process's memory.</summary>
    internal void MapCopied(FileDescriptor file, string path, long offset, long length)
    {
        ReserveUpTo((nuint)(offset + length), path);
        if (file.MapCopied(handle + (nint)offset, length, offset) == NativeMethods.MapFailed)
        {
            throw NativeError.Last("mmap", path);
        }
    }

    /// <summary>Puts zeros, which may be written, in place of what is there.</summary>
    internal void MapZeros(string path, long offset, long length)
    {
        ReserveUpTo((nuint)(offset + length), path);
        var zeros = NativeMethods.Map(
            handle + (nint)offset,
            (nuint)length,
            NativeMethods.ProtectRead | NativeMethods.ProtectWrite,
            NativeMethods.MapPrivate | NativeMethods.MapAnonymous | NativeMethods.MapNoReserve | NativeMethods.MapFixed,
            -1,
            0);
        if (zeros == NativeMethods.MapFailed)
        {
            throw NativeError.Last("mmap", path);
        }
    }

    /// <summary>Keeps a mapped part in memory.</summary>
    internal void LockMemory(string path, long offset, long length)
    {
        if (NativeMethods.LockMemory(handle + (nint)offset, (nuint)length) != 0)
        {
            throw NativeError.Last("mlock", path);
        }
    }

    /// <summary>Unmaps the pages of <see cref="MapFile"/> until they are read again. Copies would be lost.</summary>
    internal void ReleaseShared(long length) =>
        _ = NativeMethods.Advise(handle, (nuint)length, NativeMethods.NotNeeded);

    /// <summary>
    /// Reads mapped pages from the disk; false if a touch would raise SIGBUS. Null if the system does not tell, as
    /// before Linux 5.14.
    /// </summary>
    internal bool? TryLoad(long offset, int length)
    {
        const int WouldFault = 14;
        var skew = offset % Environment.SystemPageSize;
        var start = handle + (nint)(offset - skew);
        return NativeMethods.Advise(start, (nuint)(length + skew), NativeMethods.PopulateRead) == 0 ? true
            : Marshal.GetLastPInvokeError() == WouldFault ? false : null;
    }

    /// <summary>
    /// Whether the page cache has an aligned range of at most 64 KiB. Only a hint: Linux says so of all pages unless
    /// the caller may write the file.
    /// </summary>
    internal bool IsCached(long offset, int length)
    {
        Span<byte> pages = stackalloc byte[((length - 1) / Environment.SystemPageSize) + 1];
        return NativeMethods.FindCached(handle + (nint)offset, (nuint)length, ref pages[0]) != 0
            || !pages.Contains((byte)0);
    }

    /// <summary>Starts to read mapped pages from the disk.</summary>
    internal void ReadAhead(long offset, long length) =>
        _ = NativeMethods.Advise(handle + (nint)offset, (nuint)length, NativeMethods.WillNeed);

    /// <summary>
    /// The caller has checked the bounds and keeps this object alive and undisposed while it uses the span.
    /// </summary>
    internal unsafe ReadOnlySpan<byte> Span(long offset, int length) =>
        new((byte*)handle + offset, length);

    /// <summary>As <see cref="Span"/>, for what <see cref="MapCopied"/> and <see cref="MapZeros"/> mapped.</summary>
    internal unsafe Span<byte> WritableSpan(long offset, int length) => new((byte*)handle + offset, length);

    /// <summary>
    /// Prefetches the cache lines; does nothing if the runtime has no such instruction for the processor. It cannot
    /// fault, even if the memory is not mapped.
    /// </summary>
    internal unsafe void Prefetch(long offset, int length)
    {
        if (Sse.IsSupported)
        {
            var end = (byte*)handle + offset + length;
            for (var line = (byte*)handle + offset; line < end; line += CacheLineBytes)
            {
                Sse.Prefetch0(line);
            }

            // Bytes that do not start at the beginning of a cache line reach into one more line.
            Sse.Prefetch0(end - 1);
        }
    }

    protected override bool ReleaseHandle() => NativeMethods.Unmap(handle, _length) == 0;

    private static nint Reserve(nint address, nuint length, int moreFlags = 0) =>
        NativeMethods.Map(
            address,
            length,
            NativeMethods.ProtectNone,
            NativeMethods.MapPrivate | NativeMethods.MapAnonymous | NativeMethods.MapNoReserve | moreFlags,
            -1,
            0);

    /// <summary>Reserves exactly these addresses; false if one is in use or a limit forbids it.</summary>
    private static bool TryReserveAt(nint address, nuint length)
    {
        var reserved = Reserve(address, length, NativeMethods.MapFixedNoReplace);
        if (reserved != address && reserved != NativeMethods.MapFailed)
        {
            // Linux before 4.17 does not know the flag and picks another address if this one is in use.
            _ = NativeMethods.Unmap(reserved, length);
        }

        return reserved == address;
    }

    private static nint ReserveInSlot(nuint length)
    {
        for (var slot = 1; slot <= SlotsMax; slot++)
        {
            var address = (nint)(slot * SlotBytes);
            if (TryReserveAt(address, length))
            {
                return address;
            }
        }

        return NativeMethods.MapFailed;
    }

    private void ReserveUpTo(nuint length, string path)
    {
        if (length <= _length)
        {
            return;
        }

        var pageBytes = (nuint)Environment.SystemPageSize;
        var wanted = (length + pageBytes - 1) / pageBytes * pageBytes;
        if (!TryReserveAt(handle + (nint)_length, wanted - _length))
        {
            throw new IOException(
                $"mmap {path}: {length} bytes do not fit into the address space that the process may use (ulimit -v)",
                Errno.NoMemory);
        }

        _length = wanted;
    }
}
