using Netcd.Base;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.Store.Schema;

namespace Netcd.State.Directory.Damage;

/// <summary>
/// Puts a fetched database in place of the damaged one, at a start. A crash between any two steps leaves files from
/// which the next start goes on. The log, with the member's ID, term and vote, is not touched.
/// </summary>
public sealed class RepairFiles(DirectoryOptions options, DataLayout layout, DamageKeeper damage)
{
    /// <param name="findSnapshot">Returns the entry from which the log is read.</param>
    internal void Install(Func<LogIndex> findSnapshot)
    {
        var (disk, fetched) = (options.Disk, layout.Fetched);
        if (!disk.FileExists(fetched))
        {
            return;
        }

        // The quarantine may have ended, or a snapshot may have deleted the entries after this file.
        // It is useless then.
        if (damage.Mark is { IsQuarantined: false, RepairedAt: null } || !Reaches(fetched, findSnapshot()))
        {
            disk.DeleteFile(fetched);
            return;
        }

        // After a crash, the damaged file must not be in place without its mark. So it moves before the mark changes.
        if (disk.FileExists(layout.Database))
        {
            disk.Rename(layout.Database, layout.Damaged);
            disk.SyncDirectory(layout.Snapshots);
        }

        var now = options.Time.GetUtcNow();
        damage.Change(mark => mark.IsQuarantined ? new DamageMark { RepairedAt = now, Log = mark.Log } : mark);
        disk.Rename(fetched, layout.Database);
        disk.SyncDirectory(layout.Snapshots);
        options.Log?.Log(
            RaftLogLevel.Warning,
            "repaired the database with a peer's copy; check the disk, and then delete the damaged file",
            ("damaged-file", layout.Damaged));
    }

    private bool Reaches(string path, LogIndex snapshot)
    {
        try
        {
            return DatabaseOutline.Read(options.Disk, path)?.ConsistentIndex >= snapshot;
        }
        catch (CorruptionException)
        {
            return false;
        }
    }
}
