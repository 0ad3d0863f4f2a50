using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Server.Loops.Shared;
using Netcd.State.Directory.Boot;
using Netcd.State.Machine.Versions;
using Netcd.Store.Mvcc;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Loops.Snapshots;

/// <summary>
/// The background work that waits for the disk: preparing log segments, saving snapshots, purging. It has a loop of its
/// own. Any thread may call the methods.
/// </summary>
internal sealed class Housekeeper : IDisposable
{
    private readonly MemberCore _core;
    private readonly MvccStore _store;
    private readonly WriteAheadLog _log;
    private readonly LogPurger _purger;
    private readonly LogIndex _storedAtStart;

    internal Housekeeper(MemberCore core, BootResult boot, Action forcedSnapshotSaved)
    {
        var (options, metrics) = (core.Options, core.Options.Metrics);
        (_core, _store, _log) = (core, boot.Parts.Store, boot.Log);
        _storedAtStart = _store.Backend.ConsistentIndex;
        Loop = new ChoreLoop("housekeeping", options.Runtime, core.Lifetime.Fail, waitsForDisk: true);
        SnapshotFiles = new SnapshotDirectory(
            options.Disk,
            boot.Layout.Snapshots,
            new PhaseTimer(options.Time, metrics.SnapshotEncodeSeconds, null, metrics.SnapshotSyncSeconds));
        _purger = new LogPurger(options.Disk, boot.Layout.Wal, options.WalFilesMax);
        Snapshots = new SnapshotKeeper(core, boot, SnapshotFiles, Loop, _purger, forcedSnapshotSaved);
    }

    internal ChoreLoop Loop { get; }

    internal WriteAheadLog Log => _log;

    internal SnapshotDirectory SnapshotFiles { get; }

    internal SnapshotKeeper Snapshots { get; }

    /// <summary>The loop must have ended.</summary>
    public void Dispose() => _purger.Dispose();

    internal void Ticked(ulong ticks)
    {
        if (_purger.IsFreeing)
        {
            Loop.PostOnce(_purger.FreeStep);
        }

        if (ticks % MemberLimits.UpkeepRoundTicks == 0)
        {
            PrepareLog();
            Snapshots.RemindIfWaiting();
            if (_purger.IsPurging)
            {
                Loop.PostOnce(Snapshots.PurgeLog);
            }
        }

        if (ticks % MemberLimits.PurgeRoundTicks == 0)
        {
            Loop.PostOnce(Snapshots.Purge);
        }
    }

    /// <summary>Zeroes blocks ahead of the log's writer, and creates its next segment.</summary>
    internal void PrepareLog() => Loop.PostOnce(PrepareLogStep);

    /// <summary>Adjusts the version in the database to the cluster's.</summary>
    internal void SettleStorageVersion() => Loop.PostOnce(SettleStorageVersionNow);

    /// <summary>Does the same after the chores so far, even if it is already queued in front of them.</summary>
    internal void SettleStorageVersionAfterSave() => Loop.Post(() => SettleStorageVersionNow());

    private void PrepareLogStep()
    {
        if (!_core.State.IsStopping && _log.PrepareStep())
        {
            PrepareLog();
        }
    }

    // If the data has an older version, its log must be readable by an older program.
    private void SettleStorageVersionNow()
    {
        var backend = _store.Backend;
        string target;

        // The applier lowers the cluster's version and forces the snapshot within one section. After a start, the
        // version is ahead of the applier, which may have yet to force that snapshot.
        using (backend.EnterWrite())
        {
            if (_core.Waiters.Applied < _storedAtStart || Snapshots.IsSavePending
                || !StoredVersion.Settle(_store, _core.Cluster.Version, _core.Options.Log))
            {
                return;
            }

            target = _core.Cluster.DowngradeTarget;
        }

        if (target.Length > 0)
        {
            // The older program reads the version from the file, also if this one is killed now.
            backend.Commit();
            _core.Log(
                RaftLogLevel.Information,
                "The server is ready to downgrade",
                ("target-version", target),
                ("server-version", ServerVersion.Text));
        }
    }
}
