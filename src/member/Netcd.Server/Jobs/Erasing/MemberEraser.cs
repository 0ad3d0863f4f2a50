using Netcd.Scheduling;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;
using Netcd.State.Directory.Files;
using Netcd.Store.Mvcc;
using Netcd.Wal;

namespace Netcd.Server.Jobs.Erasing;

/// <summary>
/// Removes the values that compactions have dropped from this member's files: from the free pages of its database, and
/// from its log. It only does early what defragmenting, snapshots and purges do anyway, so a crash at any point leaves
/// files that they could have left. Thread safe.
/// </summary>
public sealed class MemberEraser
{
    private static readonly TimeSpan PurgeTimeMax = TimeSpan.FromMinutes(20);

    private readonly MemberCore _core;
    private readonly MvccStore _store;
    private readonly WriteAheadLog _log;
    private readonly RequestIntake _intake;
    private readonly Housekeeper _housekeeper;
    private readonly MemberDefragmenter _defragmenter;
    private readonly IWorkLane _lane;
    private int _isRunning;

    internal MemberEraser(
        MemberCore core, MvccStore store, WriteAheadLog log, RequestIntake intake, Housekeeper housekeeper,
        MemberDefragmenter defragmenter)
    {
        (_core, _store, _log, _intake) = (core, store, log, intake);
        (_housekeeper, _defragmenter) = (housekeeper, defragmenter);
        _lane = core.Options.Runtime.NewLane("erase", runningMax: 1, WorkLanes.BoundedByCallers);
    }

    /// <summary>Returns the paths of copies that it has left alone.</summary>
    /// <exception cref="EraseException">It has not finished. Errors of the disk pass through too.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(IDefragmentObserver observer)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 1)
        {
            throw new EraseException("an earlier erasure still runs");
        }

        try
        {
            // Now the member has every compaction that was committed before the call.
            await AddEntryAsync();
            var backend = _store.Backend;
            await _store.WhenCompactedAsync();

            // This checks every record, so a damaged database keeps the log that could rebuild it.
            await DefragmentAsync(observer);
            await EraseLogAsync(() => _store.Backend != backend || backend.IsRetired);
            var copies = new DataCopies(_core.Options.Disk, _core.Layout, _core.Options.StartMarksDirectory);
            return await _lane.RunAsync(() =>
            {
                copies.DeleteOwn();
                return copies.FindOthers();
            });
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    private async Task AddEntryAsync()
    {
        if (!await _intake.AddEntryAsync())
        {
            throw new EraseException("the cluster has not committed a request of this member");
        }
    }

    private async Task DefragmentAsync(IDefragmentObserver observer)
    {
        var (began, took) = (_core.Options.Time.GetTimestamp(), (TimeSpan?)null);
        observer.Started();
        try
        {
            await _defragmenter.RunAsync(CancellationToken.None);
            took = _core.Options.Time.GetElapsedTime(began);
        }
        finally
        {
            observer.Ended(took);
        }
    }

    private async Task EraseLogAsync(Func<bool> hasNewDatabase)
    {
        var (sequence, index) = await InHousekeeperAsync(_log.TryStartSegment)
            ?? throw new EraseException("the disk has no room for a new segment of the log");
        _housekeeper.PrepareLog();
        while (_core.Waiters.Applied < index)
        {
            await AddEntryAsync();
        }

        // The entries leave the memory too, so that no new member gets them.
        _core.Status.Erased = index;
        var (time, began) = (_core.Options.Time, _core.Options.Time.GetTimestamp());
        while (true)
        {
            var isGone = await InHousekeeperAsync(() => _housekeeper.Snapshots.TryEraseLog(sequence, index));
            var obstacle = hasNewDatabase() ? "the member has received the leader's database meanwhile"
                : _core.State.IsQuarantined ? "the database is damaged"
                : time.GetElapsedTime(began) > PurgeTimeMax ? "the old segments of the log cannot be deleted"
                : null;
            if (obstacle is not null)
            {
                throw new EraseException(obstacle);
            }

            if (isGone)
            {
                return;
            }

            await Task.Delay(_core.Options.TickInterval, time);
        }
    }

    // A loop that has ended runs no chore. A failure in a chore ends the member, as for any write to the log.
    private async Task<T> InHousekeeperAsync<T>(Func<T> chore)
    {
        var done = new Completion<T>();
        _housekeeper.Loop.Post(() => done.TrySetResult(chore()));
        while (!done.Task.IsCompleted)
        {
            await (_core.State.IsStopping
                ? throw new EraseException("the member is stopping")
                : Task.Delay(_core.Options.TickInterval, _core.Options.Time));
        }

        return await done.Task;
    }
}

/// <summary>An erasure has stopped halfway, which does no harm. The message is for the operator.</summary>
public sealed class EraseException(string message) : Exception(message);
