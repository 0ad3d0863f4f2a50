using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>The copies of a member's data that lie beside its files.</summary>
/// <param name="disk">The disk.</param>
/// <param name="layout">The member's files.</param>
/// <param name="marks">Its --start-marks-dir.</param>
public sealed class DataCopies(IDisk disk, DataLayout layout, string? marks)
{
    private const int DepthMax = 8;
    private const int MovedLogsMax = 100;

    /// <summary>
    /// Deletes the copies that the member has kept of a cut segment and of a damaged database. Call it when the member
    /// has caught up with a quorum, so that they hold no write that it lacks. It also makes earlier deletions durable.
    /// </summary>
    public void DeleteOwn()
    {
        var broken = disk.List(layout.Wal).Where(static name => name.Contains(".wal.", StringComparison.Ordinal)
            && (name.EndsWith(".broken", StringComparison.Ordinal)
                || name.EndsWith(".broken.tmp", StringComparison.Ordinal)));
        foreach (var path in broken.Select(name => $"{layout.Wal}/{name}").Append(layout.Damaged)
            .Where(disk.FileExists).ToList())
        {
            disk.DeleteFile(path);
        }

        disk.SyncDirectory(layout.Wal);
        disk.SyncDirectory(layout.Snapshots);
    }

    /// <summary>
    /// Finds all that is not known to be free of values. It is the operator's, and may be the only copy of some writes.
    /// </summary>
    public List<string> FindOthers()
    {
        string[] own = [layout.Root, layout.Member, layout.Snapshots, layout.Wal];

        // The command that is printed for a joining member moves a separate log beside its directory.
        var moved = Enumerable.Range(0, MovedLogsMax)
            .Select(number => $"{layout.Wal}.old{(number > 0 ? $".~{number}~" : "")}").Where(Exists);
        return
        [
            .. own.Distinct().SelectMany(folder => disk.List(folder).Where(name => !IsHarmless(folder, name))
                    .Select(name => $"{folder}/{name}"))
                .Union(moved).Union(Siblings()).Where(path => path != marks && HasOtherFiles(path, own, depth: 0)),
        ];
    }

    // The chart's script, k3s and operators put former data directories and backups beside the present one.
    private List<string> Siblings()
    {
        var (parent, own) = (Path.GetDirectoryName(layout.Root) ?? "/", Path.GetFileName(layout.Root));
        string[] starts =
            ["old-", "restore.db", "restore.tar", $"{own}-old", $"{own}.old", $"{own}.bak", $"{own}-backup"];
        try
        {
            return
            [
                .. disk.List(parent.Length > 0 ? parent : ".").Where(name => name is "removed" or "restored"
                        || Array.Exists(starts, start => name.StartsWith(start, StringComparison.Ordinal)))
                    .Select(name => layout.Root[..^own.Length] + name),
            ];
        }
        catch (UnauthorizedAccessException)
        {
            return [$"a folder that it may not read ({(parent.Length > 0 ? parent : ".")})"];
        }
    }

    // Beside logs and certificates, k3s and RKE2 keep three small files in the data directory.
    private bool IsHarmless(string folder, string name) =>
        name is "lost+found" || name.EndsWith(".log", StringComparison.Ordinal)
        || name.EndsWith(".log.gz", StringComparison.Ordinal)
        || (folder == layout.Root && name is "config" or "name" or "tombstone")
        || layout.IsAmong(DataLayout.UsualFiles, folder, name);

    private bool Exists(string path) => disk.DirectoryExists(path) || disk.FileExists(path);

    // Links can form a circle.
    private bool HasOtherFiles(string path, string[] own, int depth)
    {
        try
        {
            return !own.Contains(path) && (depth > DepthMax || !disk.DirectoryExists(path)
                || disk.List(path).Any(name => HasOtherFiles($"{path}/{name}", own, depth + 1)));
        }
        catch (UnauthorizedAccessException)
        {
            return true;
        }
    }
}
