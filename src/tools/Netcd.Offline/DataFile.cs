using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Bbolt;
using Netcd.Disk;

namespace Netcd.Offline;

/// <summary>Opens database files, and reports problems with them in etcd's words.</summary>
internal static class DataFile
{
    private const string NoValidMeta = "no valid meta page: ";

    // ESPIPE, which .NET passes on in HResult.
    private const int IllegalSeek = 29;

    /// <summary>Throws if a path does not exist, with the message of Go's stat.</summary>
    /// <exception cref="OfflineException">The path does not exist, or is a pipe.</exception>
    internal static void Require(IDisk disk, string path)
    {
        if (!disk.FileExists(path) && !disk.DirectoryExists(path))
        {
            throw new OfflineException($"stat {path}: no such file or directory");
        }

        if (!disk.DirectoryExists(path))
        {
            using var file = disk.Open(path, DiskOpenMode.Read);
            _ = LengthOf(file);
        }
    }

    /// <summary>Returns the length of a file, which must be readable at any offset.</summary>
    /// <exception cref="OfflineException">The file is a pipe.</exception>
    internal static long LengthOf(IDiskFile file)
    {
        try
        {
            return file.Length;
        }
        catch (IOException problem) when (problem.HResult == IllegalSeek)
        {
            throw new OfflineException($"{file.Path} is a pipe: write the snapshot to a file first", problem);
        }
    }

    /// <exception cref="OfflineException">
    /// The file is not a database, is damaged, or is used by a running member.
    /// </exception>
    internal static BboltDatabase Open(IDisk disk, string path, BboltOptions options)
    {
        try
        {
            return BboltDatabase.Open(disk, path, options);
        }
        catch (DatabaseLockedException locked)
        {
            throw InUse(path, locked);
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(Describe(disk, path, corruption), corruption);
        }
    }

    /// <summary>Checks that a file is a complete database. A running member may use it.</summary>
    /// <returns>The length of the database; the file may be longer.</returns>
    /// <exception cref="OfflineException">The file is not a database, or is truncated.</exception>
    internal static long RequireWhole(IDisk disk, string path)
    {
        var options = new BboltOptions { ReadOnly = true, NoLock = true, ReserveBytes = 0 };
        using var database = Open(disk, path, options);
        using var transaction = database.BeginRead();
        return transaction.SizeBytes;
    }

    /// <summary>Opens a database file that a member may have locked, and waits as long as the tools allow.</summary>
    /// <exception cref="OfflineException">The file is not a database, is damaged, or is still in use.</exception>
    internal static BboltDatabase Open(OfflineTools tools, string path, BboltOptions options) =>
        LockWait.Run(tools.LockTimeout, () => Open(tools.Disk, path, options));

    /// <summary>
    /// Opens a database file. If a member uses it, waits until the member releases it, and logs a warning, as etcd
    /// does.
    /// </summary>
    /// <exception cref="OfflineException">The file is not a database, is damaged, or is still in use.</exception>
    internal static BboltDatabase OpenWhenFree(OfflineTools tools, string path, CancellationToken cancellation) =>
        LockWait.Run(
            tools.LockTimeout ?? TimeSpan.Zero,
            () => Open(tools.Disk, path, new BboltOptions()),
            () => tools.Warn(
                $"waiting for etcd to close and release its lock on {GoText.Quote(path)}. To defrag a running etcd "
                + $"instance, {(tools.HasNewMessages ? "use `etcdctl defrag` instead" : "omit --data-dir")}."),
            cancellation);

    /// <summary>The error for a file that another process uses.</summary>
    internal static OfflineException InUse(string path, Exception problem) =>
        new($"database file \"{path}\" is in use by another process: stop the member that uses it first", problem)
        {
            IsLocked = true,
        };

    /// <summary>Describes why a file cannot be opened, with bbolt's own message if there is one.</summary>
    internal static string Describe(IDisk disk, string path, CorruptionException corruption)
    {
        if (corruption.Problem.StartsWith("file size too small", StringComparison.Ordinal))
        {
            return $"{path} is truncated: {corruption.Problem}";
        }

        if (!corruption.Problem.StartsWith(NoValidMeta, StringComparison.Ordinal))
        {
            return corruption.Message;
        }

        if (corruption.Problem[NoValidMeta.Length..].StartsWith("checksum error", StringComparison.Ordinal))
        {
            return $"checksum error: both meta pages of {path} are damaged";
        }

        using var file = disk.Open(path, DiskOpenMode.Read);
        return $"invalid database: {path} {ForeignFile.Describe(file)}";
    }
}
