using Netcd.Base;
using Netcd.Disk.Background;
using Netcd.Raft;
using Netcd.Scheduling;
using Netcd.Server.Shared;
using Netcd.Server.Snapshots;
using Netcd.Wal;

namespace Netcd.Server.Damage;

/// <summary>
/// Checks the finished segments of the log soon after the start, and then with each scrub. A member does not need them
/// once a snapshot covers them, but etcd refuses to start if one is damaged. So a damaged one is deleted early.
/// </summary>
internal sealed class LogScrub(MemberCore core, SnapshotKeeper snapshots) : ILoop, IDisposable
{
    private readonly IWorkLane _lane = core.Options.Runtime.NewLane("log scrub", 1, WorkLanes.BoundedByCallers);

    // Held during a step, so that a stop can close the segment between two.
    private readonly Lock _lock = new();
    private volatile bool _isRunning;
    private volatile bool _isRequested = core.Options.ScrubInterval > TimeSpan.Zero;

    // These belong to the job while it runs, and otherwise to the looks.
    private SegmentCheck? _check;
    private long _endedAt = core.Options.Time.GetTimestamp();
    private (LogIndex NextIndex, ulong Sequence)? _damaged;

    /// <summary>Asks for a check soon. Thread safe.</summary>
    internal void Request() => _isRequested = true;

    /// <summary>Called from time to time, never twice at once.</summary>
    internal void Look()
    {
        var interval = core.Options.ScrubInterval;
        if (_isRunning)
        {
            return;
        }

        if (_damaged is var (next, sequence) && core.Options.WalFilesMax > 0)
        {
            snapshots.DropLog(next, sequence, dropped: Request);
        }

        if (_isRequested || (interval > TimeSpan.Zero && core.Options.Time.GetElapsedTime(_endedAt) >= interval))
        {
            (_isRequested, _isRunning) = (false, true);
            Invariant.Check(_lane.TryRun(this), $"a lane without a limit is full");
        }
    }

    public NextStep Step()
    {
        lock (_lock)
        {
            return Continue();
        }
    }

    /// <summary>Call it once the member is stopping.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _check?.Dispose();
        }
    }

    private NextStep Continue()
    {
        var (time, began) = (core.Options.Time, core.Options.Time.GetTimestamp());
        try
        {
            _check ??= new SegmentCheck(core.Options.Disk, core.Layout.Wal);
            if (!core.State.IsStopping && _check.Continue(DiskPolicy.DeferredScanStepBytes))
            {
                return NextStep.Pause(DiskPolicy.ScanPause(time.GetElapsedTime(began)));
            }

            if (!core.State.IsStopping)
            {
                _damaged = _check.Damage is null ? null : _check.Damaged;
                core.Damage.NoteLog(_check.Damage?.Message);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            core.Log(RaftLogLevel.Warning, "failed to check the old segments of the log", ("error", problem.Message));
        }
        catch (Exception problem)
        {
            core.Lifetime.FailUnlessStopping(problem);
        }

        _check?.Dispose();
        (_check, _endedAt, _isRunning) = (null, time.GetTimestamp(), false);
        return NextStep.Ended;
    }
}
