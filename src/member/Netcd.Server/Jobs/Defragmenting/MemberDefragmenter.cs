using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server.Jobs.Compaction;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Defragmenting;

/// <summary>Defragments the database when a client asks, and by the rule of --auto-defrag. Thread safe.</summary>
public sealed class MemberDefragmenter
{
    private readonly MemberCore _core;
    private readonly MvccStore _store;
    private readonly Func<AlarmType, bool> _hasAlarm;
    private readonly DefragmentTurns _turns;
    private readonly IWorkLane _lane;
    private readonly List<IDefragmentObserver> _observers = [];

    // Written by the checks, which never overlap.
    private long _endedAt = long.MinValue;
    private volatile DefragmentObstacle _obstacle;
    private bool _wasDue;

    internal MemberDefragmenter(
        MemberCore core, MvccStore store, Func<AlarmType, bool> hasAlarm, DefragmentTurns turns)
    {
        (_core, _store, _hasAlarm, _turns) = (core, store, hasAlarm, turns);
        _lane = core.Options.Runtime.NewLane("free space", runningMax: 1, WorkLanes.BoundedByCallers);
    }

    /// <summary>Null if the member defragments only on request.</summary>
    public DefragmentRule? Rule => _core.Options.AutoDefragment;

    /// <summary>As of the last check.</summary>
    public DefragmentObstacle Obstacle => _obstacle;

    internal DefragmentState State =>
        _turns.IsBusy ? DefragmentState.Busy
        : Rule is { } rule && (_store.IsCompacting || IsMet(rule)) && OwnObstacle(rule) == DefragmentObstacle.None
            && _obstacle != DefragmentObstacle.Disk ? DefragmentState.Waiting
        : DefragmentState.Idle;

    /// <summary>Differs between members, so that two who have met each other busy do not meet again.</summary>
    internal TimeSpan CheckInterval =>
        Rule is { } rule ? rule.CheckInterval * (1 + (_core.Id.Value % 101 / 400.0)) : TimeSpan.Zero;

    /// <summary>Adds an observer of the defragmentations by the rule. Call it before the member starts.</summary>
    public void Observe(IDefragmentObserver observer) => _observers.Add(observer);

    /// <summary>An operator's request waits for no turn, but the rule waits for it, on every member.</summary>
    internal async Task RunAsync(CancellationToken cancellation)
    {
        _turns.Hold();
        try
        {
            await Defragmentation.RunAsync(_core, _store, cancellation);
        }
        finally
        {
            _turns.Release();
        }
    }

    /// <summary>Defragments if the rule says so and nothing is in the way.</summary>
    internal async Task CheckAsync()
    {
        var rule = Rule;
        Invariant.Check(rule is not null);

        // What a compaction has yet to remove would be copied.
        await _store.WhenCompactedAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var wasDue = _wasDue;
        _wasDue = IsMet(rule);
        if (!_wasDue)
        {
            _obstacle = DefragmentObstacle.None;
            return;
        }

        // A leader is the first to apply a compaction. Its followers get the time between two checks to do the same.
        if ((wasDue || _core.Status.Leader != _core.Id) && await IsFreeToGoAsync(rule))
        {
            await TakeTurnAsync(rule);
        }
    }

    private bool IsMet(DefragmentRule rule) =>
        _store.Backend.Space is var (size, live) && rule.IsMetBy(size, live);

    private DefragmentObstacle OwnObstacle(DefragmentRule rule)
    {
        var (time, endedAt) = (_core.Options.Time, Volatile.Read(ref _endedAt));
        return endedAt != long.MinValue && time.GetElapsedTime(endedAt) < rule.Interval ? DefragmentObstacle.Interval
            : !rule.Window.Contains(time.GetUtcNow()) ? DefragmentObstacle.Window
            : _hasAlarm(AlarmType.Corrupt) ? DefragmentObstacle.Corrupt
            : DefragmentObstacle.None;
    }

    private bool IsAllowed(DefragmentRule rule)
    {
        if (OwnObstacle(rule) is not DefragmentObstacle.None and var obstacle)
        {
            WaitFor(obstacle);
            return false;
        }

        return true;
    }

    private async Task<bool> IsFreeToGoAsync(DefragmentRule rule)
    {
        if (!IsAllowed(rule))
        {
            return false;
        }

        var free = await _lane.RunAsync(FreeBytes);
        var needed = DefragmentRule.RoomBytes(_store.Backend.Space.LiveBytes, _core.Options.Wal.SegmentSizeBytes);
        if (free < needed)
        {
            WaitFor(DefragmentObstacle.Disk, ("free-bytes", free), ("needed-bytes", needed));
        }

        return free >= needed;
    }

    private async Task TakeTurnAsync(DefragmentRule rule)
    {
        var isAlone = _turns.Hold();
        try
        {
            var (obstacle, other) = isAlone ? await _turns.AskAsync() : (DefragmentObstacle.Turn, _core.Id);
            if (obstacle != DefragmentObstacle.None)
            {
                WaitFor(obstacle, other.IsNone ? [] : [("member-id", other)]);
            }
            // The peers and the disk may take seconds, in which the window can close, or a snapshot replace the file.
            else if (await IsFreeToGoAsync(rule) && IsAllowed(rule) && IsMet(rule) && !_core.State.IsStopping)
            {
                await DefragmentAsync();
            }
        }
        finally
        {
            _turns.Release();
        }
    }

    private async Task DefragmentAsync()
    {
        var time = _core.Options.Time;
        var began = time.GetTimestamp();
        TimeSpan? took = null;
        (_obstacle, _wasDue) = (DefragmentObstacle.None, false);
        _core.Log(RaftLogLevel.Information, "starting auto defragmentation");
        _observers.ForEach(static observer => observer.Started());
        try
        {
            await new StoreLog(_core.Options.Log, _store)
                .DefragmentAsync(_core.Layout.Database, time, isAutomatic: true);
            took = time.GetElapsedTime(began);
        }
        catch (Exception problem)
        {
            // The old file stays in use, unless a snapshot has replaced it. The next attempt waits for the interval.
            _core.Log(RaftLogLevel.Warning, "failed auto defragmentation", ("error", problem.Message));
        }

        Volatile.Write(ref _endedAt, time.GetTimestamp());
        _observers.ForEach(observer => observer.Ended(took));
    }

    private long FreeBytes()
    {
        try
        {
            return _core.Options.Disk.FreeBytes(_core.Layout.Snapshots);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    // Each obstacle is logged once, however long it lasts.
    private void WaitFor(DefragmentObstacle obstacle, params ReadOnlySpan<(string Name, object Value)> details)
    {
        if (_obstacle == obstacle)
        {
            return;
        }

        _obstacle = obstacle;
        var (level, reason) = obstacle switch
        {
            DefragmentObstacle.Interval => (RaftLogLevel.Information, "--auto-defrag-interval has not passed"),
            DefragmentObstacle.Window => (RaftLogLevel.Information, "the time is outside --auto-defrag-window"),
            DefragmentObstacle.Turn => (RaftLogLevel.Information, "another defragmentation goes first"),
            DefragmentObstacle.Disk => (RaftLogLevel.Warning, "the disk has no room for a copy of the database"),
            DefragmentObstacle.Corrupt => (RaftLogLevel.Warning, "the CORRUPT alarm is raised"),
            DefragmentObstacle.Quorum => (RaftLogLevel.Warning, "a linearizable read has failed"),
            _ => (RaftLogLevel.Warning, "a member does not answer"),
        };
        _core.Log(level, "delaying auto defragmentation", [("reason", reason), .. details]);
    }
}
