using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Store.Storage;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Boot;

/// <summary>
/// Opens the database that belongs to the newest snapshot. A member that received a snapshot records it in the log
/// before it swaps in the database. A crash in between leaves the old database, or none, and the new one next to it as
/// <c>.snap.db</c>. Source: RecoverSnapshotBackend of etcd's server/storage/backend.go.
/// </summary>
internal sealed class DatabaseRecovery(MemberOptions options, DataLayout layout, Action<Exception> onFatal)
{
    /// <exception cref="MemberStartException">The database is older than the snapshot, or missing.</exception>
    internal Backend Open(SnapshotDirectory snapshots, Snapshot snapshot)
    {
        var received = snapshots.DatabasePath(snapshot.Metadata.Index);
        var backend = options.Disk.FileExists(layout.Database) ? Open() : null;
        try
        {
            if (IsBehind(backend, snapshot))
            {
                if (!options.Disk.FileExists(received))
                {
                    throw Mismatch(backend, snapshot);
                }

                backend?.Dispose();
                backend = null;
                SwapIn(received, snapshot);
                backend = Open();
                if (IsBehind(backend, snapshot))
                {
                    throw Mismatch(backend, snapshot);
                }
            }

            return backend ?? Open();
        }
        catch
        {
            backend?.Dispose();
            throw;
        }
    }

    /// <summary>Opens the existing database, or creates it.</summary>
    internal Backend Open() => Backend.Open(options.Disk, layout.Database, options.Backend, onFatal);

    private static bool IsBehind(Backend? backend, Snapshot snapshot) =>
        !snapshot.IsEmpty && (backend?.ConsistentIndex ?? LogIndex.Zero) < snapshot.Metadata.Index;

    private void SwapIn(string received, Snapshot snapshot)
    {
        options.Log?.Log(
            RaftLogLevel.Information,
            "Recovering from snapshot backend",
            new KeyValuePair<string, object?>("path", received),
            new KeyValuePair<string, object?>("snapshot-index", snapshot.Metadata.Index.Value));
        options.Disk.Rename(received, layout.Database);
        options.Disk.SyncDirectory(layout.Snapshots);
    }

    private MemberStartException Mismatch(Backend? backend, Snapshot snapshot) =>
        new(backend is null
            ? $"database file ({layout.Database}) of the backend is missing"
            : $"database file ({layout.Database} index {backend.ConsistentIndex}) does not match with snapshot "
              + $"(index {snapshot.Metadata.Index}).");
}
