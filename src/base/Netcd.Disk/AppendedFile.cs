using Netcd.Disk.Unsafe;
using Netcd.Native;

namespace Netcd.Disk;

/// <summary>
/// Opens files for appending. Each write goes to the current end of the file, because another program may have
/// truncated the file since the last write, as <c>logrotate</c> does with <c>copytruncate</c>, or may write to it as
/// well.
/// </summary>
public static class AppendedFile
{
    /// <summary>Opens a file, or creates it with the given mode minus the process's umask.</summary>
    public static FileStream Open(string path, UnixFileMode mode)
    {
        var file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.Append,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
            UnixCreateMode = mode,
        });
        var descriptor = (int)file.SafeFileHandle.DangerousGetHandle(); // The stream is open until this returns.
        var flags = NativeMethods.Control(descriptor, NativeMethods.GetStatusFlags, 0);
        if (flags >= 0
            && NativeMethods.Control(descriptor, NativeMethods.SetStatusFlags, flags | NativeMethods.OpenAppend) == 0)
        {
            return file;
        }

        var problem = NativeError.Last("fcntl", path);
        file.Dispose();
        throw problem;
    }

    /// <summary>Whether an open file still has its path. <c>logrotate</c> renames it, and later deletes it.</summary>
    public static bool IsAt(FileStream file, string path) =>
        FileStatus.IsAt((int)file.SafeFileHandle.DangerousGetHandle(), path);
}
