using Netcd.Base;
using Netcd.Disk;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Versions;
using Netcd.Store.Schema;
using Netcd.Wal;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Refuses to begin a new log for a member that has had one. The member would forget its votes and the entries that it
/// has acknowledged, and would skip every new entry up to the index that its database has seen.
/// </summary>
public static class MissingLog
{
    /// <summary>Checks a member whose log directory has no log.</summary>
    /// <exception cref="MemberStartException">The log is somewhere else, or lost.</exception>
    public static void Check(IDisk disk, DataLayout layout)
    {
        if (WriteAheadLog.Exists(disk, layout.DefaultWal))
        {
            var (from, to) = (ShellText.Quote(layout.DefaultWal), ShellText.Quote(layout.Wal));
            throw new MemberStartException(
                $"--wal-dir {layout.Wal} has no log, but {layout.DefaultWal} has. Start without --wal-dir, or move "
                + $"the log while the member is stopped: mkdir -p {to} && mv {from}/*.wal {to}/ && sync");
        }

        var database = DatabaseOutline.Read(disk, layout.Database) ?? DatabaseOutline.Empty;
        DataVersions.Check(string.Empty, database.StorageVersion);
        if (database.ConsistentIndex > LogIndex.Zero)
        {
            throw new MemberStartException(
                $"{layout.Wal} has no log, but {layout.Database} has applied {database.ConsistentIndex} entries. "
                + "Mount the log's disk, name its directory with --wal-dir, or move it: "
                + $"mkdir -p {ShellText.Quote(layout.Wal)} && mv OLD/*.wal {ShellText.Quote(layout.Wal)}/ && sync. "
                + "If the log is lost, add the member again with an empty data directory, or make a new cluster: "
                + $"etcdutl snapshot restore --skip-hash-check {ShellText.Quote(layout.Database)} --data-dir NEW");
        }
    }
}
