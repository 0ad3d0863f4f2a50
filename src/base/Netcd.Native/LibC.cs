using System.Runtime.InteropServices;
using Netcd.Native.Processes;

namespace Netcd.Native;

/// <summary>Functions of libc for processes and signals. The constants are equal on Linux x64 and arm64.</summary>
internal static partial class LibC
{
    internal const int OpenReadOnly = 0;
    internal const int OpenCloseOnExec = 0x80000;

    // RLIMIT_NOFILE and RLIMIT_AS of getrlimit, and M_ARENA_MAX of glibc's mallopt.
    internal const int LimitOpenFiles = 7;
    internal const int LimitAddressSpace = 9;
    internal const int AllocatorArenasMax = -8;

    internal const int FileSizeSignal = 25;
    internal const int PipeSignal = 13;
    internal const nint IgnoreSignal = 1;
    internal const nint DefaultAction = 0;

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    internal static partial int Close(int file);

    [LibraryImport("libc", EntryPoint = "sigprocmask")]
    internal static partial int ChangeSignalMask(int change, byte[] signals, nint before);

    [LibraryImport("libc", EntryPoint = "sigpending")]
    internal static partial int GetPendingSignals([Out] byte[] signals);

    [LibraryImport("libc", EntryPoint = "kill")]
    internal static partial int SendSignal(int process, int number);

    [LibraryImport("libc", EntryPoint = "_exit")]
    internal static partial void Exit(int code);

    [LibraryImport("libc", EntryPoint = "getrlimit", SetLastError = true)]
    internal static partial int GetLimit(int resource, out ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit", SetLastError = true)]
    internal static partial int SetLimit(int resource, in ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    internal static partial int SetAllocatorOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    internal static partial int TrimAllocator(nuint keptBytes);

    [LibraryImport("libc", EntryPoint = "signal", SetLastError = true)]
    internal static partial nint SetSignal(int number, nint handler);

    // The next seven functions return the error itself instead of setting errno.
    [LibraryImport("libc", EntryPoint = "posix_spawnp")]
    internal static partial int Spawn(
        out int process, byte[] program, byte[] fileActions, byte[] attributes, nint[] arguments, nint[] environment);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    internal static partial int CreateFileActions(byte[] actions);

    [LibraryImport(
        "libc", EntryPoint = "posix_spawn_file_actions_addopen", StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int AddOpen(byte[] actions, int descriptor, string path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    internal static partial int DeleteFileActions(byte[] actions);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    internal static partial int CreateSpawnAttributes(byte[] attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    internal static partial int SetDefaultSignals(byte[] attributes, byte[] signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    internal static partial int SetSpawnFlags(byte[] attributes, short flags);

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    internal static partial int WaitFor(int process, out int status, int options);

    [LibraryImport("libc", EntryPoint = "dup2", SetLastError = true)]
    internal static partial int Duplicate(int from, int to);

    [LibraryImport("libc", EntryPoint = "execve", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int Execute(string path, nint[] arguments, nint[] environment);
}
