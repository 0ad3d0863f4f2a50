using Netcd.Disk;
using Netcd.Server.Boot;
using Netcd.Server.Damage;

namespace Netcd.Server.Erasing;

/// <summary>The copies of a member's data that lie beside its files.</summary>
internal sealed class DataCopies(IDisk disk, DataLayout layout)
{
    /// <summary>
    /// Deletes the copies that the member has kept of a cut segment and of a damaged database. Call it when the member
    /// has caught up with a quorum, so that they hold no write that it lacks. It also makes earlier deletions durable.
    /// </summary>
    internal void DeleteOwn()
    {
        var broken = disk.List(layout.Wal).Where(static name => name.Contains(".wal.", StringComparison.Ordinal)
            && (name.EndsWith(".broken", StringComparison.Ordinal)
                || name.EndsWith(".broken.tmp", StringComparison.Ordinal)));
        foreach (var path in broken.Select(name => $"{layout.Wal}/{name}").Append(RepairFiles.DamagedIn(layout))
            .Where(disk.FileExists).ToList())
        {
            disk.DeleteFile(path);
        }

        disk.SyncDirectory(layout.Wal);
        disk.SyncDirectory(layout.Snapshots);
    }

    /// <summary>Finds the others by name. They are the operator's, and may hold the only copy of some writes.</summary>
    internal List<string> FindOthers()
    {
        string[] own = [layout.Root, layout.Member, layout.Snapshots, layout.Wal];
        return
        [
            .. from folder in own.Distinct()
               from name in disk.List(folder)
               let path = $"{folder}/{name}"
               where !own.Contains(path) && path != layout.Database
                   && (disk.DirectoryExists(path) ? MayHoldData(path) : IsCopy(name))
               select path,
        ];
    }

    // db.tmp is the file of a defragmentation that has begun since.
    private static bool IsCopy(string name) => !name.StartsWith("db.tmp", StringComparison.Ordinal)
        && (name.Split('.', '-', '_', '~').Any(static part => part is "db" or "tar" or "tgz" or "zip" or "bak")
            || name.Contains(".wal.", StringComparison.Ordinal));

    private bool MayHoldData(string folder)
    {
        try
        {
            return disk.List(folder).Any(static name =>
                name is "member" or "snap" || name.EndsWith(".wal", StringComparison.Ordinal) || IsCopy(name));
        }
        catch (UnauthorizedAccessException)
        {
            return !folder.EndsWith("/lost+found", StringComparison.Ordinal);
        }
    }
}
