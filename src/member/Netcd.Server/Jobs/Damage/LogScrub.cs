using Netcd.Base;
using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;
using Netcd.Wal;

namespace Netcd.Server.Jobs.Damage;

/// <summary>
/// Reads the log and its newest snapshot file from the device: five election timeouts after the start, every
/// --scrub-interval, and when a read for a follower fails. Damage there can keep the member or etcd from starting. The
/// running member has applied those entries, so it saves a new snapshot, and deletes a damaged segment early.
/// </summary>
internal sealed class LogScrub(MemberCore core, Housekeeper housekeeper, RequestIntake intake) : ILoop, IDisposable
{
    private readonly IWorkLane _lane = core.Options.Runtime.NewLane("log scrub", 1, WorkLanes.BoundedByCallers);

    // Held during a step, so that a stop can close the segment between two.
    private readonly Lock _lock = new();
    private volatile bool _isRunning;
    private volatile bool _isRequested = core.Options.ScrubInterval > TimeSpan.Zero;

    // These belong to the job while it runs, and otherwise to RunIfDue.
    private SegmentCheck? _check;
    private long _endedAt = core.Options.Time.GetTimestamp();

    // Runs in the housekeeper, and does the next step to get rid of the damage. True if it is time for another check.
    private Func<bool>? _repair;

    /// <summary>Asks for a check soon. Thread safe.</summary>
    internal void Request() => _isRequested = true;

    /// <summary>Called from time to time, never twice at once.</summary>
    internal void RunIfDue()
    {
        var interval = core.Options.ScrubInterval;
        if (_isRunning)
        {
            return;
        }

        if (_repair is { } repair)
        {
            housekeeper.Loop.Post(() =>
            {
                if (repair())
                {
                    Request();
                }
            });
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
            _check ??= new SegmentCheck(core.Options.Disk, core.Layout.Wal, housekeeper.Log.End);
            if (!core.State.IsStopping && _check.Continue(DiskPolicy.ScrubStepBytes))
            {
                return NextStep.Pause(DiskPolicy.ScanPause(time.GetElapsedTime(began)));
            }

            if (!core.State.IsStopping)
            {
                Conclude(_check);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            core.Log(RaftLogLevel.Warning, "failed to check the log", ("error", problem.Message));
        }
        catch (Exception problem)
        {
            core.Lifetime.FailUnlessStopping(problem);
        }

        _check?.Dispose();
        (_check, _endedAt, _isRunning) = (null, time.GetTimestamp(), false);
        return NextStep.Ended;
    }

    private void Conclude(SegmentCheck check)
    {
        var (snapshot, sequence) = (housekeeper.Log.LastSnapshot, check.DamagedSequence);
        var ofSnapshot = housekeeper.SnapshotFiles.FindDamage(snapshot);
        _repair = null;
        if (ofSnapshot is not null)
        {
            _repair = () => TrySaveAfter(snapshot);
        }
        else if (check.Damage is not null && core.Options.WalFilesMax > 0)
        {
            _repair = () => TryDrop(sequence);
        }

        core.Damage.NoteLog((ofSnapshot ?? check.Damage)?.Message);
    }

    private bool TrySaveAfter(LogIndex index)
    {
        var isSaved = housekeeper.Snapshots.TrySaveAfter(index);
        if (!isSaved && core.State.IsServing)
        {
            // A snapshot needs a new entry, and the cluster may be idle.
            core.Lifetime.Run(() => intake.AddEntryAsync());
        }

        return isSaved;
    }

    private bool TryDrop(ulong sequence)
    {
        var log = housekeeper.Log;
        if (log.StartAfter(sequence) is not { } first)
        {
            // Usually it is the segment that is being written.
            var hasEnded = log.TryStartSegment() is not null;
            housekeeper.PrepareLog();
            return hasEnded;
        }

        if (!TrySaveAfter(first))
        {
            return false;
        }

        // A follower may still need these entries. It gets a snapshot instead.
        log.ReleaseTo(first.Next);
        SegmentCheck.Drop(core.Options.Disk, core.Layout.Wal, sequence);
        return true;
    }
}
