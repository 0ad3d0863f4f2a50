using Netcd.Base;
using Netcd.Native;

namespace Netcd.Disk.Managed;

/// <summary>Gives the framework's errors of files the types, numbers and texts of <see cref="NativeError"/>.</summary>
internal static class ManagedErrors
{
    private const int NoSpace = 28;
    private const int IllegalSeek = 29;

    // ERROR_SHARING_VIOLATION, ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL of Windows.
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int DiskFull = unchecked((int)0x80070070);
    private const int HandleDiskFull = unchecked((int)0x80070027);

    // EWOULDBLOCK of macOS and the BSDs.
    private const int WouldBlock = 35;

    public static bool IsOfFile(Exception problem) =>
        problem is IOException or UnauthorizedAccessException or NotSupportedException or ArgumentException;

    /// <summary>Whether another process holds the file.</summary>
    public static bool IsBusy(IOException problem) => problem.HResult == Errno.TryAgain;

    public static Exception Of(string call, string path, Exception problem)
    {
        var text = FileErrors.Text(call, path, problem);
        var busy = OperatingSystem.IsWindows() ? SharingViolation
            : OperatingSystem.IsLinux() ? Errno.TryAgain
            : WouldBlock;
        return problem switch
        {
            FileNotFoundException or DirectoryNotFoundException =>
                new FileNotFoundException(text, path) { HResult = Errno.NoEntry },
            UnauthorizedAccessException when !Directory.Exists(path) =>
                new UnauthorizedAccessException(text) { HResult = Errno.AccessDenied },
            NotSupportedException => new IOException($"{call} {path}: illegal seek", IllegalSeek),
            { HResult: DiskFull or HandleDiskFull } =>
                new IOException($"{call} {path}: no space left on device", NoSpace),
            _ when problem.HResult == busy =>
                new IOException($"{call} {path}: another process is using it", Errno.TryAgain),
            _ => new IOException(text, problem.HResult),
        };
    }
}
