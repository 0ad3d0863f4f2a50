using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Server.Loops.Shared;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.Store.Opening;
using Netcd.Store.Storage;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Loops.Snapshots;

/// <summary>
/// Replaces the current database with a received one. The order of steps makes a crash safe at any time.
/// Before the rename, a start finds that the snapshot is newer than the database, and the received file next to it.
/// After the rename, the database is that of the snapshot. Source: applySnapshot of etcd's server.go.
/// </summary>
/// <param name="parts">The parts that are restored from the new database.</param>
/// <param name="options">The disk with the files, and the log for the duration of each step.</param>
/// <param name="layout">The location of the files.</param>
/// <param name="received">Provides the names of received databases.</param>
/// <param name="scans">Usually has the index of the received database.</param>
/// <param name="failed">Called if a commit fails.</param>
internal sealed class SnapshotInstaller(
    MemberParts parts, MemberOptions options, DataLayout layout, SnapshotDirectory received, ReceivedScan scans,
    Action<Exception> failed)
{
    private readonly string _database = parts.Damage.LacksDatabase ? layout.StandInDatabase : layout.Database;
    private long _began;
    private ScannedDatabase? _scanned;

    /// <summary>The first step: gives the received file the database's name. Reads continue in the old one.</summary>
    /// <exception cref="CorruptionException">The received database is missing.</exception>
    internal void Swap(Snapshot snapshot)
    {
        Failpoint.Hit("applyBeforeOpenSnapshot");
        _began = options.Time.GetTimestamp();
        var disk = options.Disk;
        var index = snapshot.Metadata.Index;
        var path = received.DatabasePath(index);
        if (!disk.FileExists(path))
        {
            throw new CorruptionException(path, $"the database of snapshot {index} is missing");
        }

        Invariant.Check(!parts.Backend.IsRetired, $"snapshot {index} is installed during another one");
        parts.Backend.Retire();
        _scanned = scans.Take(index, path, _database);
        disk.SyncDirectory(layout.Snapshots);
    }

    /// <summary>The second step: restores everything. Returns the old backend, which must be closed later.</summary>
    /// <exception cref="CorruptionException">The received database is not that of the snapshot.</exception>
    internal Backend Restore(Snapshot snapshot)
    {
        var (old, index) = (parts.Backend, snapshot.Metadata.Index);
        Invariant.Check(old.IsRetired, $"snapshot {index} is opened while the old database can still commit");
        (var scanned, _scanned) = (_scanned, null);
        var opened = scanned?.Open(options.Disk, _database, old.Options, failed)
            ?? Backend.Open(options.Disk, _database, old.Options, failed);
        try
        {
            RestoreParts(snapshot, opened, scanned);
            return old;
        }
        catch (Exception problem) when (parts.Backend != opened)
        {
            // The process may open the member again, so the file's lock must not stay.
            opened.Poison(problem);
            opened.Dispose();
            throw;
        }
    }

    private void RestoreParts(Snapshot snapshot, Backend opened, ScannedDatabase? scanned)
    {
        var index = snapshot.Metadata.Index;
        Failpoint.Hit("applyAfterOpenSnapshot");
        if (opened.ConsistentIndex != index)
        {
            throw new CorruptionException(
                _database, $"the database of snapshot {index} is at entry {opened.ConsistentIndex}");
        }

        // The tree in the message is complete; the database of a Go leader may not be.
        var view = V2Tree.Read(snapshot.Data, $"snapshot {index}");
        view.Configuration = snapshot.Metadata.ConfState;
        MembershipCorrection.Run(opened, view, options.Log);
        var wasOpened = options.Time.GetTimestamp();
        parts.Leases.Backend = opened;
        parts.Leases.RestoreInto(parts.Lessor);
        parts.Store.Replace(opened, scanned);
        parts.Alarms.Restore(opened);
        parts.Cluster.Restore(new MembershipStore(opened), view, index);
        ReplaceAuth(opened);
        parts.Checks.Restore(opened);
        options.Log?.Log(
            RaftLogLevel.Information,
            "opened the database received with a snapshot",
            ("snapshot-index", index.Value),
            ("open-took", options.Time.GetElapsedTime(_began, wasOpened)),
            ("restore-took", options.Time.GetElapsedTime(wasOpened)));
    }

    // Each entry that revokes tokens raises the auth revision, but may leave no other trace: `auth disable` can be
    // followed by `auth enable`, and a user can be deleted and added with the same hash.
    private void ReplaceAuth(Backend opened)
    {
        var before = parts.Auth.State.Revision;
        parts.Auth.Replace(opened);
        if (!parts.Auth.State.IsEnabled)
        {
            parts.Tokens.Clear();
        }
        else if (parts.Auth.State.Revision != before)
        {
            parts.Tokens.Lose();
        }
    }
}
