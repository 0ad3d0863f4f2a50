using Netcd.Base.GoSyntax;
using Netcd.Disk;
using Netcd.State.Directory.Boot;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline;

/// <summary>
/// Paths in a data directory, in the short form that Go's messages show and that a member uses when it starts.
/// </summary>
internal sealed class DataDirectory(string directory, string? walDirectory = null)
{
    internal string Snapshots { get; } = GoPath.Join(directory, "member/snap");

    internal string Database { get; } = GoPath.Join(directory, "member/snap/db");

    internal string Wal { get; } = walDirectory is { Length: > 0 }
        ? GoPath.Clean(SystemPath.Of(walDirectory))
        : GoPath.Join(directory, "member/wal");

    /// <summary>Finds the snapshot from which a member would read its log, and warns of files that it skips.</summary>
    internal StartingPoint FindStart(OfflineTools tools) => StartingPoint.Find(
        tools.Disk, Wal, Database, new SnapshotDirectory(tools.Disk, Snapshots), problem => tools.Warn(
            "failed to read a snap file", ("error", problem)));

    /// <summary>Throws if a directory is missing, with the message of Go's open.</summary>
    /// <exception cref="OfflineException">The path does not exist, or is not a directory.</exception>
    internal static void Require(IDisk disk, string path)
    {
        if (!disk.DirectoryExists(path))
        {
            throw new OfflineException(
                disk.FileExists(path) ? $"open {path}: not a directory" : $"open {path}: no such file or directory");
        }
    }
}
