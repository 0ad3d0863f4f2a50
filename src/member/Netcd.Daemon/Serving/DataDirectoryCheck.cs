using Netcd.Disk;
using Netcd.State.Directory.Files;
using Netcd.Wal;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Checks the data directory before anything is opened. Source: identifyDataDirOrDie in etcd's etcdmain.
/// </summary>
internal static class DataDirectoryCheck
{
    private const string NoWorkingDirectory =
        "no such file or directory: it is relative to the working directory, which was deleted";

    /// <summary>Warns about unexpected files, and about permissions that are too wide.</summary>
    /// <returns>The reason why the directory cannot be used, with the system's text; null if it can.</returns>
    public static string? Run(string directory, ILogger logger)
    {
        if (Absolute(directory) is not { } path)
        {
            return NoWorkingDirectory;
        }

        if (!Directory.Exists(path))
        {
            return HasFileAbove(path) ? $"open {directory}: not a directory" : null;
        }

        try
        {
            foreach (var entry in Directory.EnumerateFileSystemEntries(path).Select(Path.GetFileName))
            {
                if (entry is not ("member" or "proxy" or "fixtures"))
                {
                    DaemonLog.InvalidFileInDataDirectory(logger, entry!, directory);
                }
            }
        }
        catch (UnauthorizedAccessException)
        {
            return $"open {directory}: permission denied";
        }

        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var mode = File.GetUnixFileMode(path);
        if ((mode & ~Private) != UnixFileMode.None)
        {
            DaemonLog.WidePermissions(logger, directory, Convert.ToString((int)mode, 8), "700");
        }

        return null;
    }

    /// <summary>
    /// Returns the reason for which the member would fail later, or would start empty next to its existing data; null
    /// for none.
    /// </summary>
    public static string? FindObstacle(string directory, string walDirectory)
    {
        var data = Path.GetFullPath(directory);
        if (UnfinishedRestore.Find(data) is { } unfinished)
        {
            return unfinished;
        }

        // The framework replaces such bytes, so the member would start empty next to its data.
        if (new[] { directory, walDirectory }.FirstOrDefault(static name => name.Contains('\ufffd')) is { } lossy
            && !Directory.Exists(lossy))
        {
            return $"the name of the directory {lossy} is not UTF-8; rename it";
        }

        var member = Path.Combine(data, "member");
        if ((walDirectory.Length > 0 ? Absolute(walDirectory) : Path.Combine(member, "wal")) is not { } wal)
        {
            return $"open {walDirectory}: {NoWorkingDirectory}";
        }

        return new[] { data, member, Path.Combine(member, "snap"), wal }
            .Where(Directory.Exists)
            .Select(FindWriteError)
            .FirstOrDefault(static error => error is not null);
    }

    /// <summary>Whether a directory contains segments of a write-ahead log.</summary>
    public static bool HasLog(string directory) => WriteAheadLog.Exists(RealDisk.Instance, directory);

    // Returns null if the path is relative and the working directory was deleted.
    private static string? Absolute(string path)
    {
        try
        {
            return Path.GetFullPath(path);
        }
        catch (IOException)
        {
            return null;
        }
    }

    // A full disk is not an error here, because the member waits for free space.
    private static string? FindWriteError(string directory)
    {
        const int ReadOnlyFileSystem = 30;
        var file = Path.Combine(directory, ".touch");
        try
        {
            // A file of that name that is already there may be somebody else's.
            var probe = Path.Exists(file) ? $"{file}-{Guid.NewGuid():N}" : file;
            File.Open(probe, FileMode.CreateNew).Dispose();
            File.Delete(probe);
            return null;
        }
        catch (UnauthorizedAccessException)
        {
            return $"cannot write to {directory}: open {file}: permission denied";
        }
        catch (IOException problem)
        {
            return problem.HResult == ReadOnlyFileSystem
                ? $"cannot write to {directory}: open {file}: read-only file system"
                : null;
        }
    }

    private static bool HasFileAbove(string path)
    {
        for (var parent = path; parent is not null; parent = Path.GetDirectoryName(parent))
        {
            if (File.Exists(parent))
            {
                return true;
            }

            if (Directory.Exists(parent))
            {
                return false;
            }
        }

        return false;
    }
}
