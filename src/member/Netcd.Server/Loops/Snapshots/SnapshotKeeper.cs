using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Server.Loops.Shared;
using Netcd.State.Directory.Boot;
using Netcd.State.Machine.Apply;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Loops.Snapshots;

/// <summary>
/// Determines when raft snapshots are due and saves them to disk, so that older log segments and databases can be
/// deleted. The applier decides, and the housekeeping loop saves and purges.
/// </summary>
internal sealed class SnapshotKeeper(
    MemberCore core,
    BootResult boot,
    SnapshotDirectory snapshots,
    ChoreLoop housekeeper,
    LogPurger purger,
    Action forcedSaved)
{
    private readonly WriteAheadLog _log = boot.Log;
    private readonly LogIndex _beforeStart = boot.Log.StartOfLast(1);
    private LogIndex _onDisk = boot.Snapshot.Metadata.Index;
    private LogIndex _inMemory = boot.Snapshot.Metadata.Index;
    private long? _takenAt;

    // Two values, because the applier may ask for the next snapshot while the housekeeper ends a save.
    private volatile Need _need = boot.NeedsSnapshot ? Need.Forced : Need.None;
    private volatile Saving _saving;

    // No follower needs the log up to here any more. Written by the raft loop, read by the housekeeper.
    private ulong _unneeded;

    // The newest snapshot on disk.
    private LogIndex _saved;
    private volatile bool _isHeld;
    private volatile bool _countsEarlierSegments;
    private volatile bool _isWantedForLog;

    // The next snapshot. Only the applier writes it: up in Raise, and back to None in Made and Installed.
    private enum Need
    {
        None,
        Wanted,
        Forced,
    }

    // The snapshot on its way to disk. Only the applier leaves Idle, in Made; only the housekeeper returns, in Confirm.
    private enum Saving
    {
        Idle,
        Ordinary,
        Forced,
    }

    /// <summary>While set, a member in quarantine saves none, because a repair needs the log. Thread safe.</summary>
    internal bool IsHeld
    {
        get => _isHeld;
        set => _isHeld = value;
    }

    /// <summary>Whether a forced snapshot is not on disk yet. Thread safe.</summary>
    internal bool IsForced => _need == Need.Forced || _saving == Saving.Forced;

    /// <summary>Notes that the database of a leader's snapshot is in use now.</summary>
    internal void Installed(LogIndex index)
    {
        core.CheckApplier();
        Invariant.Check(index > _inMemory, $"snapshot {index} is installed after snapshot {_inMemory}");
        Invariant.Check(index == core.Waiters.Applied, $"snapshot {index} is installed, but not applied");
        (_onDisk, _inMemory, _need) = (index, index, Need.None);
    }

    /// <summary>Makes sure that a snapshot is saved after the next batch.</summary>
    internal void Force() => Raise(Need.Forced);

    /// <summary>Whether a forced snapshot has yet to be saved, or another one is being saved. Thread safe.</summary>
    internal bool IsSavePending => _need == Need.Forced || _saving != Saving.Idle;

    /// <summary>Saves a snapshot soon, but not before the minimum time between two has passed.</summary>
    internal void Want() => Raise(Need.Wanted);

    /// <summary>
    /// In quarantine, lets the segments from before the start count toward a snapshot too. Returns whether the log is
    /// long enough for one then. Thread safe.
    /// </summary>
    internal bool CountEarlierSegments()
    {
        _countsEarlierSegments = true;
        Remind();
        return IsLogTooLongForQuarantine(boot.Snapshot.Metadata.Index);
    }

    /// <summary>Called from time to time, because a snapshot that had to wait is due without another entry.</summary>
    internal void RemindIfWaiting()
    {
        if (_need != Need.None)
        {
            Remind();
        }
    }

    internal bool IsDue(LogIndex applied) =>
        applied > _inMemory + MemberLimits.MemorySnapshotEntries || IsDiskSnapshotDue(applied)
        || (Failpoint.KeepsLogAsEtcd && applied > _inMemory + core.Options.SnapshotCount);

    /// <summary>
    /// Notes a new snapshot in memory. Some of them are also saved to disk; returns whether this one is.
    /// </summary>
    internal bool Made(SnapshotSource source)
    {
        core.CheckApplier();
        Invariant.Check(source.Index >= _inMemory, $"snapshot {source.Index} is made after snapshot {_inMemory}");
        Invariant.Check(source.Index == core.Waiters.Applied, $"snapshot {source.Index} is not of the applied entry");
        _inMemory = source.Index;
        if (!IsDiskSnapshotDue(source.Index))
        {
            return false;
        }

        _onDisk = source.Index;
        _takenAt = core.Options.Time.GetTimestamp();

        // In this order, and read in the other, so that no thread misses a forced snapshot between the two.
        var before = Interlocked.Exchange(ref _saving, _need == Need.Forced ? Saving.Forced : Saving.Ordinary);
        Invariant.Check(before == Saving.Idle, $"snapshot {source.Index} is saved during another save");
        (_need, _isWantedForLog) = (Need.None, false);
        housekeeper.Post(() => Save(source));
        return true;
    }

    /// <summary>
    /// Saves the snapshot that is still waiting when all loops have ended, because the next program may need it.
    /// </summary>
    internal void SaveAtStop(StateMachine state)
    {
        if (_need != Need.None && !core.State.LacksDatabase && state.IsWhole && state.Applied > _onDisk)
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
        core.CheckRaftLoop();
        Invariant.Check(snapshot.Metadata.Index > core.Waiters.Applied, $"a leader's snapshot is applied already");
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
        core.CheckRaftLoop();
        Invariant.Check(unneeded.Value > _unneeded, $"the log is released to {unneeded} after {_unneeded}");
        Volatile.Write(ref _unneeded, unneeded.Value);
        housekeeper.PostOnce(PurgeIfShortOfSpace);
    }

    /// <summary>Deletes the files that exceed the numbers to keep, and received databases that are of no use.</summary>
    internal void Purge()
    {
        housekeeper.CheckOwner();
        var (options, disk, layout) = (core.Options, core.Options.Disk, core.Layout);
        ReleaseLog();

        // Not by their number: a database that is newer than the applied state may be waiting for the applier.
        snapshots.ReleaseDatabases(core.Waiters.Applied.Next);
        core.Received.Release(core.Waiters.Applied);
        FilePurger.Purge(disk, layout.Snapshots, ".snap", options.SnapshotFilesMax, onlyUnlocked: false);
        PurgeLog();
    }

    /// <summary>Returns whether a snapshot after an entry is on disk. If none is, it asks for one.</summary>
    internal bool TrySaveAfter(LogIndex index)
    {
        housekeeper.CheckOwner();
        if (LogIndex.Max(_saved, boot.Snapshot.Metadata.Index) > index)
        {
            return true;
        }

        _isWantedForLog = true;
        Remind();
        return false;
    }

    /// <summary>Works toward deleting the segments up to a number. Returns whether they are gone.</summary>
    /// <param name="sequence">That number.</param>
    /// <param name="index">An applied entry after those segments, which a snapshot must cover first.</param>
    internal bool TryEraseLog(ulong sequence, LogIndex index)
    {
        housekeeper.CheckOwner();
        if (_saved < index)
        {
            _isWantedForLog = true;
            Remind();
            return false;
        }

        var isGone = purger.DropThrough(sequence);
        Purge();
        return isGone;
    }

    /// <summary>Deletes some segments of the log.</summary>
    internal void PurgeLog()
    {
        housekeeper.CheckOwner();
        purger.Purge(_log.IsShortOfSpace);
    }

    // Makes the applier check whether a snapshot is due, although no entry has come.
    private void Remind() => core.Applier.Post(new ApplierInput { IsReminder = true });

    private void Raise(Need need)
    {
        core.CheckApplier();
        _need = need > _need ? need : _need;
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
        _saving == Saving.Idle && applied > _onDisk
        && (core.State.LacksDatabase
            ? !_isHeld && IsLogTooLongForQuarantine(_onDisk) && HasIntervalPassed()
            : _need == Need.Forced
                || ((_need == Need.Wanted || _isWantedForLog || applied > _onDisk + core.Options.SnapshotCount
                    || IsLogLong()) && HasIntervalPassed()));

    // A start reads and checks the log after the snapshot, and a few thousand large values make that gigabytes.
    private bool IsLogLong() => _log.StartOfLast(MemberLimits.SegmentsReplayedMax) > _onDisk;

    // A snapshot makes the database of a member in quarantine useless, and that may be the last copy. So only the size
    // of the log calls for one, with two segments to spare, and at first only what has come since the start. Only the
    // clients of a sound member write that much, so the last member that goes into quarantine keeps its database.
    private bool IsLogTooLongForQuarantine(LogIndex snapshot) =>
        _log.StartOfLast(MemberLimits.SegmentsReplayedMax + 2)
        > (_countsEarlierSegments ? snapshot : LogIndex.Max(snapshot, _beforeStart));

    private bool HasIntervalPassed() =>
        _takenAt is not { } last || core.Options.Time.GetElapsedTime(last) >= core.Options.SnapshotIntervalMin;

    // In this order: the backend has everything that the snapshot covers, then the file is written, then the log's
    // record of it, which makes it valid. Only then may older segments be deleted.
    private void Save(SnapshotSource source)
    {
        Invariant.Check(_saving != Saving.Idle, $"snapshot {source.Index} is saved without the applier");
        var backend = boot.Parts.Store.Backend;
        backend.Commit();
        Invariant.Check(backend.ConsistentIndex >= source.Index);
        housekeeper.Continue(() => WriteFile(source));
    }

    private void WriteFile(SnapshotSource source)
    {
        var began = core.Options.Time.GetTimestamp();
        snapshots.Save(source.ToSnapshot());
        core.Options.Metrics.SnapshotSaveSeconds.ObserveSince(core.Options.Time, began);
        housekeeper.Continue(() => Confirm(source));
    }

    private void Confirm(SnapshotSource source)
    {
        housekeeper.CheckOwner();
        Invariant.Check(source.Index > _saved, $"snapshot {source.Index} is saved after {_saved}");
        if (_log.SaveSnapshot(new WalSnapshot(source.Index, source.Term, source.ConfState)))
        {
            _saved = source.Index;
            ReleaseLog();
            snapshots.ReleaseDatabases(source.Index);
            core.Options.Log?.Log(
                RaftLogLevel.Information, "saved snapshot to disk", ("snapshot-index", source.Index.Value));
        }

        // From here on, the applier may begin the next one.
        var saved = Interlocked.Exchange(ref _saving, Saving.Idle);
        Invariant.Check(saved != Saving.Idle, $"the save of snapshot {source.Index} ends, but has not begun");
        if (_need == Need.Forced)
        {
            Remind();
        }
        else if (saved == Saving.Forced)
        {
            forcedSaved();
        }
    }
}
