using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Netcd.Native;

namespace Netcd.Disk.Unsafe;

/// <summary>
/// An owned descriptor with the calls that IDiskFile needs. The handle counts references, so a call never uses a
/// descriptor number that was closed and assigned to another file.
/// </summary>
/// <remarks>
/// Interrupted calls are repeated, as in Go. That includes syncs: EINTR means that the outcome is still open, while
/// every other error of a sync is reported and final.
/// </remarks>
internal sealed class FileDescriptor : SafeHandleZeroOrMinusOneIsInvalid
{
    private const int AllocationTriesMax = 10;

    private FileDescriptor(string path, int descriptor, bool isDirect)
        : base(ownsHandle: true)
    {
        Path = path;
        IsDirect = isDirect;
        SetHandle(descriptor);
    }

    /// <summary>The file's name in errors.</summary>
    internal string Path { get; set; }

    /// <summary>Whether the file was opened for writes that bypass the page cache.</summary>
    internal bool IsDirect { get; }

    /// <summary>Opens a file for writes that bypass the page cache, if the file system supports them.</summary>
    internal static FileDescriptor OpenDirect(string path, int flags, uint mode)
    {
        try
        {
            return Open(path, flags | NativeMethods.OpenDirect, mode);
        }
        catch (IOException refused) when (refused.HResult == Errno.InvalidArgument)
        {
            return Open(path, flags, mode);
        }
    }

    /// <summary>
    /// Opens for reading and leaves the access time as it is. Only the file's owner and root can ask for that; for
    /// others the system keeps the time as usual.
    /// </summary>
    internal static FileDescriptor OpenUnnoticed(string path)
    {
        try
        {
            return Open(path, NativeMethods.OpenReadOnly | NativeMethods.OpenUnnoticed, 0);
        }
        catch (UnauthorizedAccessException refused) when (refused.HResult == Errno.NoPermission)
        {
            return Open(path, NativeMethods.OpenReadOnly, 0);
        }
    }

    /// <summary>Creates a file in memory, which ends with its last descriptor. The path is only for errors.</summary>
    internal static FileDescriptor CreateInMemory(string path)
    {
        const uint CloseOnExec = 1;
        var descriptor = NativeMethods.CreateMemoryFile("netcd", CloseOnExec);
        return descriptor >= 0
            ? new FileDescriptor(path, descriptor, isDirect: false)
            : throw NativeError.Last("memfd_create", path);
    }

    /// <summary>Opens the same file with locks of its own. The caller keeps this descriptor open.</summary>
    internal FileDescriptor Reopen(int flags) => Open($"/proc/self/fd/{handle}", flags, 0);

    /// <summary>Opens the same file for reads that bypass the page cache; null if that is not possible.</summary>
    internal FileDescriptor? TryReopenDirect()
    {
        using var use = new Use(this);
        var flags = NativeMethods.OpenReadOnly | NativeMethods.OpenDirect | NativeMethods.OpenCloseOnExec;
        var descriptor = FileStatus.IgnoresDirect(use.Descriptor)
            ? -1
            : NativeMethods.Open($"/proc/self/fd/{use.Descriptor}", flags, 0);
        return descriptor >= 0 ? new FileDescriptor(Path, descriptor, isDirect: true) : null;
    }

    internal static FileDescriptor Open(string path, int flags, uint mode)
    {
        while (true)
        {
            var descriptor = NativeMethods.Open(path, flags | NativeMethods.OpenCloseOnExec, mode);
            if (descriptor >= 0)
            {
                return new FileDescriptor(path, descriptor, (flags & NativeMethods.OpenDirect) != 0);
            }

            var error = Marshal.GetLastPInvokeError();
            if (error != Errno.Interrupted)
            {
                throw NativeError.Exception("open", path, error);
            }
        }
    }

    internal unsafe int Read(long offset, Span<byte> buffer)
    {
        var done = 0;
        using var use = new Use(this);
        fixed (byte* start = buffer)
        {
            while (done < buffer.Length)
            {
                var count = NativeMethods.Read(
                    use.Descriptor, start + done, (nuint)(buffer.Length - done), offset + done);
                if (count == 0)
                {
                    break;
                }

                if (count < 0)
                {
                    ThrowUnlessInterrupted("read");
                    continue;
                }

                done += (int)count;

                // That is the end of the file, and some file systems refuse a direct read from there.
                if (IsDirect && count % BlockMemory.BlockBytes != 0)
                {
                    break;
                }
            }
        }

        return done;
    }

    internal unsafe void Write(long offset, ReadOnlySpan<byte> data)
    {
        var done = 0;
        using var use = new Use(this);
        fixed (byte* start = data)
        {
            while (done < data.Length)
            {
                var count = NativeMethods.Write(
                    use.Descriptor, start + done, (nuint)(data.Length - done), offset + done);
                if (count < 0)
                {
                    ThrowUnlessInterrupted("write");
                    continue;
                }

                done += (int)count;
            }
        }
    }

    /// <summary>Whether the data in memory is aligned as an uncached write requires.</summary>
    internal static unsafe bool IsAligned(ReadOnlySpan<byte> data, int alignmentBytes)
    {
        fixed (byte* start = data)
        {
            return (nuint)start % (nuint)alignmentBytes == 0;
        }
    }

    /// <summary>Makes all further writes go through the page cache.</summary>
    internal void LeaveDirect()
    {
        using var use = new Use(this);
        var flags = NativeMethods.Control(use.Descriptor, NativeMethods.GetStatusFlags, 0);
        if (flags < 0
            || NativeMethods.Control(
                use.Descriptor, NativeMethods.SetStatusFlags, flags & ~NativeMethods.OpenDirect) != 0)
        {
            throw NativeError.Last("fcntl", Path);
        }
    }

    /// <summary>Ignores errors, because the following sync reports them.</summary>
    internal void BeginSync(long offset, long length)
    {
        using var use = new Use(this);
        NativeMethods.SyncRange(use.Descriptor, offset, length, NativeMethods.SyncRangeWrite);
    }

    /// <summary>Does nothing where the system lacks the call.</summary>
    internal void WaitForWrites(long offset, long length)
    {
        using var use = new Use(this);
        if (NativeMethods.SyncRange(use.Descriptor, offset, length, NativeMethods.SyncRangeWriteAndWait) != 0
            && Marshal.GetLastPInvokeError()
                is not (Errno.NotImplemented or Errno.NotSupported or Errno.InvalidArgument or Errno.NoPermission))
        {
            throw NativeError.Last("sync_file_range", Path);
        }
    }

    /// <inheritdoc cref="IDiskFile.DropCache"/>
    internal void DropCache(long offset, long length)
    {
        using var use = new Use(this);
        _ = NativeMethods.AdviseFile(use.Descriptor, offset, length, NativeMethods.NotNeeded);
    }

    /// <summary>False if the device's blocks are larger than assumed. The data must then be written again.</summary>
    internal bool TryWriteDirect(long offset, ReadOnlySpan<byte> data)
    {
        try
        {
            Write(offset, data);
            return true;
        }
        catch (IOException refused) when (refused.HResult == Errno.InvalidArgument)
        {
            return false;
        }
    }

    internal long Length()
    {
        using var use = new Use(this);
        var length = NativeMethods.Seek(use.Descriptor, 0, NativeMethods.SeekEnd);
        return length >= 0 ? length : throw NativeError.Last("lseek", Path);
    }

    /// <inheritdoc cref="IDiskFile.DataEnd"/>
    internal long DataEnd() => Holes() is [.., var last] && last.End == Length() ? last.Start : Length();

    /// <summary>Returns the parts that were never written, in order; none if the file system does not tell.</summary>
    internal List<(long Start, long End)> Holes()
    {
        const int NoMoreData = 6; // ENXIO
        using var use = new Use(this);
        var holes = new List<(long Start, long End)>();
        var length = Length();
        for (var start = 0L; start < length;)
        {
            var data = NativeMethods.Seek(use.Descriptor, start, NativeMethods.SeekData);
            if (data < 0 && Marshal.GetLastPInvokeError() == NoMoreData)
            {
                return [.. holes, (start, length)];
            }

            var next = data < 0 ? -1 : NativeMethods.Seek(use.Descriptor, data, NativeMethods.SeekHole);
            if (next <= start)
            {
                return [];
            }

            if (data > start)
            {
                holes.Add((start, data));
            }

            start = next;
        }

        return holes;
    }

    /// <summary>Whether the file has no name left; false if that is unknown.</summary>
    internal bool IsUnlinked()
    {
        using var use = new Use(this);
        return FileStatus.LinksOf(use.Descriptor) == 0;
    }

    /// <summary>
    /// Whether nobody else has the file open or mapped; false if that is unknown. The kernel grants a write lease only
    /// in that case.
    /// </summary>
    internal bool IsOnlyOpen()
    {
        // Opening a leased file sends the holder a signal. SIGIO would end the process; SIGURG is ignored.
        using var use = new Use(this);
        return NativeMethods.Control(use.Descriptor, NativeMethods.SetLeaseSignal, NativeMethods.UrgentSignal) == 0
            && NativeMethods.Control(use.Descriptor, NativeMethods.SetLease, NativeMethods.WriteLock) == 0
            && NativeMethods.Control(use.Descriptor, NativeMethods.SetLease, NativeMethods.Unlocked) == 0;
    }

    internal void Truncate(long length)
    {
        using var use = new Use(this);
        while (NativeMethods.Truncate(use.Descriptor, length) != 0)
        {
            ThrowUnlessInterrupted("truncate");
        }
    }

    /// <summary>
    /// False if the file system does not support fallocate or interrupts every call, as some do. Upstream does not even
    /// try twice (client/pkg/fileutil/preallocate_unix.go).
    /// </summary>
    internal bool TryAllocate(long length)
    {
        using var use = new Use(this);
        for (var tries = 0; NativeMethods.Allocate(use.Descriptor, 0, 0, length) != 0; tries++)
        {
            if (tries == AllocationTriesMax
                || Marshal.GetLastPInvokeError() is Errno.NotSupported or Errno.NotImplemented)
            {
                return false;
            }

            ThrowUnlessInterrupted("fallocate");
        }

        return true;
    }

    internal void SyncData()
    {
        using var use = new Use(this);
        while (NativeMethods.SyncData(use.Descriptor) != 0)
        {
            ThrowUnlessInterrupted("fdatasync");
        }
    }

    internal void Sync()
    {
        using var use = new Use(this);
        while (NativeMethods.Sync(use.Descriptor) != 0)
        {
            ThrowUnlessInterrupted("fsync");
        }
    }

    internal bool TryFlock(bool shared)
    {
        using var use = new Use(this);
        var kind = shared ? NativeMethods.LockShared : NativeMethods.LockExclusive;
        while (NativeMethods.Lock(use.Descriptor, kind | NativeMethods.LockNoWait) != 0)
        {
            if (Marshal.GetLastPInvokeError() == Errno.TryAgain)
            {
                return false;
            }

            ThrowUnlessInterrupted("flock");
        }

        return true;
    }

    internal void Unflock()
    {
        using var use = new Use(this);
        if (NativeMethods.Lock(use.Descriptor, NativeMethods.LockUnlock) != 0)
        {
            throw NativeError.Last("flock", Path);
        }
    }

    /// <summary>Takes or releases the open-file-description lock, or a flock if the kernel has no such locks.</summary>
    internal bool TryDescriptionLock(bool exclusive)
    {
        using var use = new Use(this);
        var whole = new RecordLock { Type = exclusive ? NativeMethods.WriteLock : NativeMethods.Unlocked };
        while (NativeMethods.Control(use.Descriptor, NativeMethods.SetOpenFileDescriptionLock, ref whole) != 0)
        {
            switch (Marshal.GetLastPInvokeError())
            {
                case Errno.TryAgain or Errno.AccessDenied:
                    return false;
                case Errno.InvalidArgument when exclusive:
                    return TryFlock(shared: false);
                case Errno.InvalidArgument:
                    Unflock();
                    return true;
                default:
                    ThrowUnlessInterrupted("fcntl");
                    break;
            }
        }

        return true;
    }

    internal nint MapRead(nint address, long length, long offset) =>
        Map(address, length, offset, NativeMethods.ProtectRead, NativeMethods.MapShared);

    /// <summary>Maps pages of which a write makes a copy for this process.</summary>
    internal nint MapCopied(nint address, long length, long offset) =>
        Map(
            address,
            length,
            offset,
            NativeMethods.ProtectRead | NativeMethods.ProtectWrite,
            NativeMethods.MapPrivate | NativeMethods.MapNoReserve);

    /// <summary>Gives the descriptor to the caller, who closes it.</summary>
    internal int Release()
    {
        var descriptor = (int)handle;
        SetHandleAsInvalid();
        return descriptor;
    }

    protected override bool ReleaseHandle() => NativeMethods.Close((int)handle) == 0;

    private nint Map(nint address, long length, long offset, int protection, int flags)
    {
        using var use = new Use(this);
        return NativeMethods.Map(
            address, (nuint)length, protection, flags | NativeMethods.MapFixed, use.Descriptor, offset);
    }

    private void ThrowUnlessInterrupted(string call)
    {
        var error = Marshal.GetLastPInvokeError();
        if (error != Errno.Interrupted)
        {
            Throw(call, error);
        }
    }

    [DoesNotReturn]
    private void Throw(string call, int error) => throw NativeError.Exception(call, Path, error);

    /// <summary>Keeps the descriptor open for the duration of one call.</summary>
    private readonly ref struct Use
    {
        private readonly FileDescriptor _owner;

        internal Use(FileDescriptor owner)
        {
            var added = false;
            owner.DangerousAddRef(ref added);
            _owner = owner;
        }

        internal int Descriptor => (int)_owner.handle;

        public void Dispose() => _owner.DangerousRelease();
    }
}
