using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Server.Apply;
using Netcd.Server.Boot;
using Netcd.Server.Loops;
using Netcd.Server.Waiting;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Snapshots;

/// <summary>
/// Determines when raft snapshots are due and saves them to disk, so that older log segments and databases can be
/// deleted. The applier decides, and the housekeeping loop saves and purges.
/// </summary>
internal sealed class SnapshotKeeper(
    MemberOptions options, BootResult boot, SnapshotDirectory snapshots, ChoreLoop housekeeper, AppliedWaiters state)
{
    private readonly WriteAheadLog _log = boot.Log;
    private LogIndex _onDisk = boot.Snapshot.Metadata.Index;
    private LogIndex _inMemory = boot.Snapshot.Metadata.Index;
    private volatile bool _isForced = boot.NeedsSnapshot;
    private volatile bool _isWanted;
    private long? _takenAt;

    // Set by the applier, cleared by the housekeeper.
    private volatile bool _isSaving;
    private volatile bool _isSavingForced;

    // No follower needs the log up to here any more. Written by the raft loop, read by the housekeeper.
    private ulong _unneeded;

    // The newest snapshot on disk.
    private LogIndex _saved;

    /// <summary>Makes the applier check whether a snapshot is due, although no entry has come. Set once.</summary>
    internal Action? Remind { get; set; }

    /// <summary>Called when a forced snapshot is on disk. Set once.</summary>
    internal Action? ForcedSaved { get; set; }

    /// <summary>Whether a forced snapshot is not on disk yet. Thread safe.</summary>
    internal bool IsForced => _isForced || _isSavingForced;

    /// <summary>Notes that the database of a leader's snapshot is in use now.</summary>
    internal void Installed(LogIndex index)
    {
        Invariant.Check(index > _inMemory, $"snapshot {index} is installed after snapshot {_inMemory}");
        _onDisk = index;
        _inMemory = index;
        _isForced = false;
        _isWanted = false;
    }

    /// <summary>Makes sure that a snapshot is saved after the next batch.</summary>
    internal void Force() => _isForced = true;

    /// <summary>Whether a forced snapshot has yet to be saved, or another one is being saved. Thread safe.</summary>
    internal bool IsSavePending => _isForced || _isSaving;

    /// <summary>Saves a snapshot soon, but not before the minimum time between two has passed.</summary>
    internal void Want() => _isWanted = true;

    /// <summary>Called from time to time, because a snapshot that had to wait is due without another entry.</summary>
    internal void RemindIfWaiting()
    {
        if (_isForced || _isWanted)
        {
            Remind?.Invoke();
        }
    }

    internal bool IsDue(LogIndex applied) =>
        applied > _inMemory + MemberLimits.MemorySnapshotEntries || IsDiskSnapshotDue(applied)
        || (Failpoint.KeepsLogAsEtcd && applied > _inMemory + options.SnapshotCount);

    /// <summary>
    /// Notes a new snapshot in memory. Some of them are also saved to disk; returns whether this one is.
    /// </summary>
    internal bool Made(SnapshotSource source)
    {
        Invariant.Check(source.Index >= _inMemory, $"snapshot {source.Index} is made after snapshot {_inMemory}");
        _inMemory = source.Index;
        if (!IsDiskSnapshotDue(source.Index))
        {
            return false;
        }

        _onDisk = source.Index;
        _takenAt = options.Time.GetTimestamp();
        _isSaving = true;
        _isSavingForced = _isForced;
        _isForced = false;
        _isWanted = false;
        housekeeper.Post(() => Save(source));
        return true;
    }

    /// <summary>
    /// Saves the snapshot that is still waiting when all loops have ended, because the next program may need it.
    /// </summary>
    internal void SaveAtStop(StateMachine state)
    {
        if ((_isForced || _isWanted) && state.IsWhole && state.Applied > _onDisk)
        {
            var source = state.Describe();
            boot.Parts.Backend.Commit();
            snapshots.Save(source.ToSnapshot());
            _log.SaveSnapshot(new WalSnapshot(source.Index, source.Term, source.ConfState));
        }
    }

    /// <summary>
    /// Saves a leader's snapshot. Called by the raft loop while it writes its log; the database arrived before the
    /// message. Source: saveSnap of etcd's storage.
    /// </summary>
    internal void SaveLeaders(Snapshot snapshot)
    {
        snapshots.Save(snapshot);
        var metadata = snapshot.Metadata;
        _log.SaveSnapshot(new WalSnapshot(metadata.Index, metadata.Term, metadata.ConfState));
    }

    /// <summary>
    /// Raft loop: notes that no follower needs the log up to an entry any more. Its segments are deleted with the next
    /// purge, which comes at once if the disk is full.
    /// </summary>
    internal void Release(LogIndex unneeded)
    {
        Volatile.Write(ref _unneeded, unneeded.Value);
        housekeeper.PostOnce(PurgeIfShortOfSpace);
    }

    /// <summary>Deletes the files that exceed the numbers to keep, and received databases that are of no use.</summary>
    internal void Purge()
    {
        housekeeper.CheckOwner();
        var disk = options.Disk;
        var layout = boot.Layout;
        ReleaseLog();

        // Not by their number: a database that is newer than the applied state may be waiting for the applier.
        snapshots.ReleaseDatabases(state.Applied.Next);
        FilePurger.Purge(disk, layout.Snapshots, ".snap", options.SnapshotFilesMax, onlyUnlocked: false);
        FilePurger.Purge(disk, layout.Wal, ".wal", options.WalFilesMax, onlyUnlocked: true);
    }

    private void PurgeIfShortOfSpace()
    {
        if (_log.IsShortOfSpace)
        {
            Purge();
        }
    }

    private void ReleaseLog() => _log.ReleaseTo(LogIndex.Min(_saved, new LogIndex(Volatile.Read(ref _unneeded))));

    private bool IsDiskSnapshotDue(LogIndex applied) =>
        !_isSaving
        && applied > _onDisk
        && (_isForced
            || ((_isWanted || applied > _onDisk + options.SnapshotCount || IsLogLong()) && HasIntervalPassed()));

    // A start reads and checks the log after the snapshot, and a few thousand large values make that gigabytes.
    private bool IsLogLong() => _log.StartOfLast(MemberLimits.SegmentsReplayedMax) > _onDisk;

    private bool HasIntervalPassed() =>
        _takenAt is not { } last || options.Time.GetElapsedTime(last) >= options.SnapshotIntervalMin;

    // In this order: the backend has everything that the snapshot covers, then the file is written, then the log's
    // record of it, which makes it valid. Only then may older segments be deleted.
    private void Save(SnapshotSource source)
    {
        var backend = boot.Parts.Store.Backend;
        backend.Commit();
        Invariant.Check(backend.ConsistentIndex >= source.Index);
        housekeeper.Continue(() => WriteFile(source));
    }

    private void WriteFile(SnapshotSource source)
    {
        var began = options.Time.GetTimestamp();
        snapshots.Save(source.ToSnapshot());
        options.Metrics.SnapshotSaveSeconds.ObserveSince(options.Time, began);
        housekeeper.Continue(() => Confirm(source));
    }

    private void Confirm(SnapshotSource source)
    {
        Invariant.Check(_isSaving && source.Index > _saved, $"snapshot {source.Index} is saved after {_saved}");
        if (_log.SaveSnapshot(new WalSnapshot(source.Index, source.Term, source.ConfState)))
        {
            _saved = source.Index;
            ReleaseLog();
            snapshots.ReleaseDatabases(source.Index);
            options.Log?.Log(
                RaftLogLevel.Information,
                "saved snapshot to disk",
                new KeyValuePair<string, object?>("snapshot-index", source.Index.Value));
        }

        // In this order, because the applier begins the next one as soon as none is being saved.
        var wasForced = _isSavingForced;
        _isSavingForced = false;
        _isSaving = false;
        if (_isForced)
        {
            Remind?.Invoke();
        }
        else if (wasForced)
        {
            ForcedSaved?.Invoke();
        }
    }
}
