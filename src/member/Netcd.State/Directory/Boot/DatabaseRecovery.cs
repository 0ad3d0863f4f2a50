using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Opens the database that belongs to the newest snapshot. A member that received a snapshot records it in the log
/// before it swaps in the database. A crash in between leaves the old database, or none, and the new one next to it as
/// <c>.snap.db</c>. Source: RecoverSnapshotBackend of etcd's server/storage/backend.go.
/// </summary>
public sealed class DatabaseRecovery(
    DirectoryOptions options, DataLayout layout, DamageKeeper damage, Action<Exception> onFatal)
{
    /// <summary>Reads the database that a start with this snapshot is going to open.</summary>
    /// <exception cref="MemberStartException">The database is older than the snapshot, or missing.</exception>
    public DatabaseOutline Examine(SnapshotDirectory snapshots, Snapshot snapshot) =>
        Find(snapshots, snapshot).Outline;

    /// <param name="snapshots">The snapshot files.</param>
    /// <param name="snapshot">The one from which the log is read.</param>
    /// <param name="log">The log that confirms it; null for a tool that works on a copy.</param>
    /// <exception cref="MemberStartException">The database is older than the snapshot, or missing.</exception>
    public Backend Open(SnapshotDirectory snapshots, Snapshot snapshot, LockedLog? log)
    {
        if (Find(snapshots, snapshot).Path is var path && path != layout.Database)
        {
            // A kill may have left the confirmation in the cache only. If a power cut took it back after the swap, the
            // database would be ahead of the log, which looks like lost entries.
            log?.Sync();
            SwapIn(path, snapshot);
        }

        return Open();
    }

    /// <summary>Opens the existing database, or creates it.</summary>
    internal Backend Open() =>
        Backend.OpenAsFound(options.Disk, layout.Database, options.Backend with { Damage = damage }, onFatal);

    /// <summary>Keeps other processes out until the result is disposed. Null if there is no database.</summary>
    /// <exception cref="DatabaseLockedException">Another process uses the database.</exception>
    internal IDisposable? Lock()
    {
        var file = options.Disk.FileExists(layout.Database)
            ? options.Disk.Open(layout.Database, DiskOpenMode.Read)
            : null;
        if (file?.TryLock(DiskLock.Flock) == false)
        {
            file.Dispose();
            throw new DatabaseLockedException(layout.Database);
        }

        return file;
    }

    private static bool IsBehind(DatabaseOutline? database, Snapshot snapshot) =>
        (database?.ConsistentIndex ?? LogIndex.Zero) < snapshot.Metadata.Index;

    private (string Path, DatabaseOutline Outline) Find(SnapshotDirectory snapshots, Snapshot snapshot)
    {
        var present = DatabaseOutline.Read(options.Disk, layout.Database);
        if (!IsBehind(present, snapshot))
        {
            return (layout.Database, present ?? DatabaseOutline.Empty);
        }

        var path = snapshots.DatabasePath(snapshot.Metadata.Index);
        var received = DatabaseOutline.Read(options.Disk, path);
        return received is not null && !IsBehind(received, snapshot)
            ? (path, received)
            : throw Mismatch(received ?? present, snapshot);
    }

    private void SwapIn(string received, Snapshot snapshot)
    {
        options.Log?.Log(
            RaftLogLevel.Information,
            "Recovering from snapshot backend",
            ("path", received),
            ("snapshot-index", snapshot.Metadata.Index.Value));
        options.Disk.Rename(received, layout.Database);
        options.Disk.SyncDirectory(layout.Snapshots);
    }

    private MemberStartException Mismatch(DatabaseOutline? database, Snapshot snapshot) =>
        new(database is null
            ? $"database file ({layout.Database}) of the backend is missing"
            : $"database file ({layout.Database} index {database.ConsistentIndex}) does not match with snapshot "
              + $"(index {snapshot.Metadata.Index}).")
        {
            NeedsDatabase = true,
        };
}
