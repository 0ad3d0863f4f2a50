using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.InteropServices.Marshalling;
using Netcd.Native;

namespace Netcd.Disk.Unsafe;

/// <summary>
/// Functions of libc for files on Linux, x64 and arm64 (64-bit off_t; equal constants except where noted). open and
/// fcntl are variadic in C; on both platforms variadic integer arguments are passed like named ones.
/// </summary>
internal static partial class NativeMethods
{
    internal const int OpenReadOnly = 0;
    internal const int OpenReadWrite = 2;
    internal const int OpenCreate = 0x40;
    internal const int OpenTruncate = 0x200;
    internal const int OpenAppend = 0x400;

    // O_NOATIME.
    internal const int OpenUnnoticed = 0x40000;
    internal const int OpenCloseOnExec = 0x80000;
    internal const int OpenPathOnly = 0x200000;

    // F_GETFL and F_SETFL of fcntl.
    internal const int GetStatusFlags = 3;
    internal const int SetStatusFlags = 4;

    // MADV_WILLNEED.
    internal const int WillNeed = 3;
    internal const int PopulateRead = 22;

    // SYNC_FILE_RANGE_WRITE: start writing, without waiting.
    internal const uint SyncRangeWrite = 2;

    // With SYNC_FILE_RANGE_WAIT_BEFORE and SYNC_FILE_RANGE_WAIT_AFTER.
    internal const uint SyncRangeWriteAndWait = 7;

    // O_DIRECT, the only flag here whose value differs between the two platforms.
    internal static readonly int OpenDirect =
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x10000 : 0x4000;

    internal const int SeekEnd = 2;
    internal const int SeekData = 3;
    internal const int SeekHole = 4;

    internal const int LockShared = 1;
    internal const int LockExclusive = 2;
    internal const int LockNoWait = 4;
    internal const int LockUnlock = 8;

    // F_OFD_SETLK of fcntl.
    internal const int SetOpenFileDescriptionLock = 37;
    internal const short WriteLock = 1;
    internal const short Unlocked = 2;

    // F_SETSIG and F_SETLEASE of fcntl, and SIGURG.
    internal const int SetLeaseSignal = 10;
    internal const int SetLease = 1024;
    internal const int UrgentSignal = 23;

    internal const int ProtectNone = 0;
    internal const int ProtectRead = 1;
    internal const int ProtectWrite = 2;
    internal const int MapShared = 0x01;
    internal const int MapPrivate = 0x02;
    internal const int MapFixed = 0x10;
    internal const int MapAnonymous = 0x20;
    internal const int MapNoReserve = 0x4000;

    // MADV_DONTNEED and POSIX_FADV_DONTNEED.
    internal const int NotNeeded = 4;
    internal const int MapFixedNoReplace = 0x100000;
    internal const nint MapFailed = -1;

    // AT_FDCWD, STATX_TYPE, and STATX_UID with STATX_GID.
    internal const int CurrentDirectory = -100;
    internal const uint StatusType = 1;
    internal const uint StatusOwner = 0x18;

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    internal static partial int Open(
        [MarshalUsing(typeof(PathMarshaller))] string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true)]
    internal static partial int CreateMemoryFile([MarshalUsing(typeof(PathMarshaller))] string name, uint flags);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    internal static partial int Close(int file);

    /// <summary>The stream takes the descriptor over.</summary>
    [LibraryImport("libc", EntryPoint = "fdopendir", SetLastError = true)]
    internal static partial nint OpenDirectory(int file);

    /// <summary>Zero at the end, and after an error.</summary>
    [LibraryImport("libc", EntryPoint = "readdir", SetLastError = true)]
    internal static unsafe partial byte* ReadDirectory(nint directory);

    [LibraryImport("libc", EntryPoint = "closedir", SetLastError = true)]
    internal static partial int CloseDirectory(nint directory);

    [LibraryImport("libc", EntryPoint = "pread", SetLastError = true)]
    internal static unsafe partial nint Read(int file, byte* buffer, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "pwrite", SetLastError = true)]
    internal static unsafe partial nint Write(int file, byte* buffer, nuint count, long offset);

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    internal static partial long Seek(int file, long offset, int whence);

    [LibraryImport("libc", EntryPoint = "ftruncate", SetLastError = true)]
    internal static partial int Truncate(int file, long length);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    internal static partial int Allocate(int file, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    internal static partial int SyncData(int file);

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    internal static partial int SyncRange(int file, long offset, long length, uint flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    internal static partial int AdviseFile(int file, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    internal static partial int Sync(int file);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    internal static partial int Lock(int file, int operation);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    internal static partial int Control(int file, int command, ref RecordLock recordLock);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    internal static partial int Control(int file, int command, nint argument);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true)]
    internal static partial int Status(
        int directory, [MarshalUsing(typeof(PathMarshaller))] string path, int flags, uint mask, ref byte status);

    [LibraryImport("libc", EntryPoint = "statx")]
    internal static partial int Status(int file, in byte path, int flags, uint mask, ref byte status);

    [LibraryImport("libc", EntryPoint = "chown", SetLastError = true)]
    internal static partial int ChangeOwner(
        [MarshalUsing(typeof(PathMarshaller))] string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true)]
    internal static partial int Rename(
        [MarshalUsing(typeof(PathMarshaller))] string from, [MarshalUsing(typeof(PathMarshaller))] string to);

    [LibraryImport("libc", EntryPoint = "unlink", SetLastError = true)]
    internal static partial int Unlink([MarshalUsing(typeof(PathMarshaller))] string path);

    [LibraryImport("libc", EntryPoint = "mkdir", SetLastError = true)]
    internal static partial int MakeDirectory([MarshalUsing(typeof(PathMarshaller))] string path, uint mode);

    [LibraryImport("libc", EntryPoint = "rmdir", SetLastError = true)]
    internal static partial int RemoveDirectory([MarshalUsing(typeof(PathMarshaller))] string path);

    [LibraryImport("libc", EntryPoint = "mmap", SetLastError = true)]
    internal static partial nint Map(nint address, nuint length, int protection, int flags, int file, long offset);

    [LibraryImport("libc", EntryPoint = "mlock", SetLastError = true)]
    internal static partial int LockMemory(nint address, nuint length);

    [LibraryImport("libc", EntryPoint = "mincore")]
    internal static partial int FindCached(nint address, nuint length, ref byte pages);

    [LibraryImport("libc", EntryPoint = "madvise", SetLastError = true)]
    internal static partial int Advise(nint address, nuint length, int advice);

    [LibraryImport("libc", EntryPoint = "munmap", SetLastError = true)]
    internal static partial int Unmap(nint address, nuint length);

    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "It must come before any native call.")]
    internal static void Guard()
    {
        if (!NativeCalls.AreOn)
        {
            NativeCalls.Forbid(typeof(NativeMethods).Assembly);
        }
    }
}
