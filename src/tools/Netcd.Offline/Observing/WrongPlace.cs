using Netcd.Disk;
using Netcd.Doctor.Stopped;
using Netcd.State.Directory.Files;
using Netcd.Wal;

namespace Netcd.Offline.Observing;

/// <summary>Recognizes a path that holds no member, and looks for the data directory that was probably meant.</summary>
internal static class WrongPlace
{
    // "member/snap/db" is the deepest path in a data directory.
    private const int LevelsUp = 3;
    private const int LevelsDown = 2;

    // The path may be a large tree that has nothing to do with etcd.
    private const int NamesPerDirectoryMax = 100;
    private const int SuggestionsMax = 5;

    /// <summary>Returns null if the directory has a member's data, or a proxy's.</summary>
    /// <exception cref="UnauthorizedAccessException">This user may not look into it.</exception>
    internal static DirectoryObservations? Find(IDisk disk, DirectoryObservations seen, DataLayout layout)
    {
        var path = seen.DataDirectory;
        DirectoryObservations Wrong(ObstacleKind kind, string message) => seen with
        {
            Obstacles = [new StartObstacle(kind, message)],
            NearbyDirectories = [.. Above(disk, path).Concat(Below(disk, path, LevelsDown)).Take(SuggestionsMax)],
        };

        if (disk.FileExists(path))
        {
            return Wrong(ObstacleKind.File, $"{path} is a file.");
        }

        RequireAccess(layout.Database);
        RequireAccess(layout.Wal);
        if (!disk.DirectoryExists(path))
        {
            return Wrong(ObstacleKind.NoData, $"{path} does not exist.");
        }

        if (UnfinishedRestore.Find(path) is { } unfinished)
        {
            return seen with { Obstacles = [new StartObstacle(ObstacleKind.UnfinishedRestore, unfinished)] };
        }

        UnfinishedRecovery.Refuse(disk, layout);
        if (!disk.DirectoryExists(layout.Member))
        {
            var wrong = Wrong(ObstacleKind.NoData, $"{path} has no folder \"member\".");
            return wrong.NearbyDirectories.Count == 0 && disk.DirectoryExists($"{path}/proxy") ? null : wrong;
        }

        if (OddFiles.Find(disk, layout) is { } odd)
        {
            return seen with { Obstacles = [new StartObstacle(ObstacleKind.Unreadable, odd)] };
        }

        return disk.FileExists(layout.Database) || WriteAheadLog.Exists(disk, layout.Wal)
            || WriteAheadLog.Exists(disk, layout.DefaultWal)
            ? null
            : Wrong(ObstacleKind.NoData, $"{layout.Member} has neither a log nor a database.");
    }

    // A path below a folder that may not be searched looks as if it were missing. Only opening it tells.
    private static void RequireAccess(string path)
    {
        var disk = RealDisk.Instance;
        try
        {
            using var file = disk.FileExists(path) || disk.DirectoryExists(path)
                ? null
                : disk.Open(path, DiskOpenMode.Read);
        }
        catch (IOException)
        {
            // It is missing indeed.
        }
    }

    private static IEnumerable<string> Above(IDisk disk, string path)
    {
        var parent = Path.GetDirectoryName(path);
        for (var level = 0; level < LevelsUp && parent is not null; level++, parent = Path.GetDirectoryName(parent))
        {
            if (HasMember(disk, parent))
            {
                yield return parent;
            }
        }
    }

    private static IEnumerable<string> Below(IDisk disk, string path, int levels) => levels == 0
        ? []
        : OrDefault(() => disk.DirectoryExists(path) ? disk.List(path) : [], [])
            .Take(NamesPerDirectoryMax).Select(name => Path.Join(path, name))
            .SelectMany(child => HasMember(disk, child) ? [child] : Below(disk, child, levels - 1));

    private static bool HasMember(IDisk disk, string path) =>
        OrDefault(() => disk.DirectoryExists(new DataLayout(path, null).Snapshots), false);

    // A folder that cannot be read is not suggested.
    private static T OrDefault<T>(Func<T> read, T otherwise)
    {
        try
        {
            return read();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return otherwise;
        }
    }
}
