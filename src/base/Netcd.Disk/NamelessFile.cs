using Netcd.Disk.Managed;

namespace Netcd.Disk;

/// <summary>
/// Temporary files that only this user can read. They have no name, so the system removes them when the process ends,
/// even if it is killed.
/// </summary>
public static class NamelessFile
{
    // ENOSPC and EDQUOT.
    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;

    /// <summary>The directory of the files, which <c>TMPDIR</c> selects.</summary>
    public static string Directory => SystemPath.Full(Path.GetTempPath()).TrimEnd('/');

    /// <exception cref="IOException">The directory is missing or cannot be written.</exception>
    public static IDiskFile Create()
    {
        var path = $"{Directory}/netcd-{Guid.NewGuid():N}";
        try
        {
            var file = RealDisk.Instance.Open(path, DiskOpenMode.Create);
            RealDisk.Instance.DeleteFile(path);
            return file;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"{problem.Message}: set TMPDIR to a directory for temporary files", problem);
        }
    }

    /// <summary>A path under which this process can open the file again, as long as it is open.</summary>
    public static string PathOf(IDiskFile file) => file is RealDiskFile real
        ? $"/proc/self/fd/{real.Descriptor.DangerousGetHandle()}"
        : ((OpenedFile)((ManagedFile)file).Shared).Path;

    /// <summary>Whether a write failed for lack of space.</summary>
    public static bool IsFull(IOException problem) => problem.HResult is NoSpace or QuotaExceeded;
}
