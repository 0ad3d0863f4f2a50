using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Versions;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Reading;

/// <summary>
/// Opens the store of a stopped member, including changes that are only in its log. It does the same as a member that
/// starts, but on a disk that keeps all changes in memory.
/// </summary>
internal static class StoppedMember
{
    /// <param name="disk">Keeps the changes that the log makes to the database.</param>
    /// <param name="directory">Absolute path of the data directory.</param>
    /// <param name="walDirectory">Absolute path of the log; null if it is in the data directory.</param>
    /// <param name="withUncommitted">Whether to apply entries that may not be committed.</param>
    /// <param name="uncommitted">Number of entries that were left out because they may not be committed.</param>
    /// <exception cref="OfflineException">The directory is not a data directory, or is in use.</exception>
    /// <exception cref="CorruptionException">The data is damaged.</exception>
    /// <exception cref="MemberStartException">The files do not match each other.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    internal static MvccStore Open(
        OverlayDisk disk, string directory, string? walDirectory, bool withUncommitted, out int uncommitted)
    {
        var layout = new DataLayout(directory, walDirectory);
        Require(disk, directory, layout);
        return CatchUp(disk, layout, withUncommitted, out uncommitted).Store;
    }

    /// <summary>Applies the log to the database on any disk. The log is only read, and nothing is synced.</summary>
    internal static MemberParts CatchUp(IDisk disk, DataLayout layout, bool withUncommitted, out int uncommitted)
    {
        var options = DirectoryOptions.ForCopy(disk, layout);
        var snapshots = new SnapshotDirectory(disk, layout.Snapshots);
        var start = StateRecovery.FindStart(options, layout, snapshots);
        var damage = QuarantineStart.LoadOutside(options, layout);
        var (database, backend) = OpenDatabase(options, layout, damage, snapshots, start.Snapshot);
        try
        {
            return CatchUp(options, layout, start, (database, backend, damage), withUncommitted, out uncommitted);
        }
        catch (Exception problem)
        {
            // Prevent further commits, because an entry may have been applied only in part.
            backend.Poison(problem);
            backend.Dispose();
            throw;
        }
    }

    private static (DatabaseOutline Outline, Backend Backend) OpenDatabase(
        DirectoryOptions options, DataLayout layout, DamageKeeper damage, SnapshotDirectory files, Snapshot snapshot)
    {
        try
        {
            // The callback does nothing, because a failed commit also throws, and there is no server to stop.
            var recovery = new DatabaseRecovery(options, layout, damage, static _ => { });
            return (recovery.Examine(files, snapshot), recovery.Open(files, snapshot, log: null));
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(DataFile.Describe(options.Disk, layout.Database, corruption), corruption);
        }
    }

    private static MemberParts CatchUp(
        DirectoryOptions options,
        DataLayout layout,
        StartingPoint start,
        (DatabaseOutline Outline, Backend Backend, DamageKeeper Damage) opened,
        bool withUncommitted,
        out int uncommitted)
    {
        var (database, backend, damage) = opened;
        var consistent = backend.ConsistentIndex;
        var content = WriteAheadLog.Read(
            options.Disk, layout.Wal, start.Record, entry => LogCatchUp.NeedsData(entry, consistent));
        if (new LogFit(options.Disk, layout, start, content, database).FindOtherCluster() is { } foreign)
        {
            throw new OfflineException($"{foreign}. Give the directory of the member's own log with --wal-dir");
        }

        var history = MembershipHistory.Follow(start, content, database);
        DataVersions.Check(history.View.Version, database.StorageVersion);
        var parts = StateRecovery.Open(options, backend, history.View, history.Index, damage);
        var self = WalMetadata.Decode(content.Metadata.Span, layout.Wal).MemberId;
        var commit = withUncommitted ? new LogIndex(ulong.MaxValue) : content.State.Commit;
        uncommitted = new LogCatchUp(parts, self).Run(content.Entries, commit);
        return parts;
    }

    private static void Require(OverlayDisk disk, string directory, DataLayout layout)
    {
        if (disk.FileExists(layout.Database))
        {
            using var database = disk.Open(layout.Database, DiskOpenMode.Read);
            if (!database.TryLock(DiskLock.SharedFlock))
            {
                throw StoreFile.InUse(directory);
            }
        }

        RequireFiles(disk, layout);
    }

    /// <exception cref="OfflineException">The directory is not a data directory.</exception>
    /// <exception cref="MemberStartException">A recovery is changing it.</exception>
    internal static void RequireFiles(IDisk disk, DataLayout layout)
    {
        var directory = layout.Root;
        UnfinishedRecovery.Refuse(disk, layout);
        if (UnfinishedRestore.Find(directory) is { } unfinished)
        {
            throw new OfflineException(unfinished);
        }

        if (!disk.DirectoryExists(layout.Snapshots))
        {
            throw new OfflineException(
                $"{directory} is not a data directory: it has no member/snap. To read a snapshot, give its file");
        }

        if (!WriteAheadLog.Exists(disk, layout.Wal))
        {
            throw new OfflineException(
                $"there is no log in {layout.Wal}: if the member ran with --wal-dir, also give that directory");
        }
    }
}
