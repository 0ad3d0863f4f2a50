using Netcd.Base;
using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Store.Mvcc;
using Netcd.Store.Scrubbing;
using Netcd.Store.Storage;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// The background job that gives turns to <see cref="CheckpointSchedule"/>, <see cref="CheckpointCleaner"/> and
/// <see cref="ScrubSchedule"/>. It ends when none of them has work, and <see cref="StartIfNeeded"/> starts it again.
/// </summary>
internal sealed class Checkpointer : ILoop, IDisposable
{
    private readonly MvccStore _store;
    private readonly CheckpointOptions _options;
    private readonly Action<Exception> _onFatal;
    private readonly IWorkLane _lane;

    // Held for a step. Guards the three parts, which the store's loop also reads while the job is idle.
    private readonly Lock _step = new();
    private readonly CheckpointSchedule _writing;
    private readonly CheckpointCleaner _cleaner;
    private readonly ScrubSchedule _scrubbing;
    private volatile JobState _state;

    public Checkpointer(MvccStore store, CheckpointOptions options, TimeProvider time, Action<Exception> onFatal)
    {
        (_store, _options, _onFatal) = (store, options, onFatal);
        _lane = store.Backend.Options.Runtime.NewLane("checkpoint", runningMax: 1, WorkLanes.BoundedByCallers);
        _cleaner = new CheckpointCleaner(options);
        _writing = new CheckpointSchedule(store, options, time, _cleaner.ExpectNewFile);
        _scrubbing = new ScrubSchedule(store, options, time);
    }

    // It alternates between idle and running until it is stopped, which is final.
    private enum JobState { Idle, Running, Stopped }

    /// <summary>Called by the store's loop from time to time.</summary>
    public void StartIfNeeded()
    {
        var state = _store.State;
        if (_state == JobState.Idle
            && (_scrubbing.IsDue(state) || _cleaner.IsDue(state) || _writing.IsDue(state, isLast: false))
            && TryChange(JobState.Idle, JobState.Running))
        {
            Invariant.Check(_lane.TryRun(this), $"a lane without a limit is full");
        }
    }

    /// <inheritdoc cref="ScrubSchedule.Request"/>
    public void RequestScrub() => _scrubbing.Request();

    public NextStep Step()
    {
        lock (_step)
        {
            var next = _state == JobState.Stopped ? NextStep.Ended : Guarded(Advance);
            if (next.Kind == NextStepKind.Ended)
            {
                TryChange(JobState.Running, JobState.Idle);
            }

            return next;
        }
    }

    /// <summary>Ends the job after its current step.</summary>
    /// <param name="writesLast">Whether to write a checkpoint now, if that shortens the next start.</param>
    public void Stop(bool writesLast)
    {
        var before = Interlocked.Exchange(ref _state, JobState.Stopped);
        lock (_step)
        {
            _scrubbing.Dispose();
            if (writesLast && before != JobState.Stopped)
            {
                Guarded(WriteLast);
            }

            _writing.Dispose();
        }
    }

    public void Dispose() => Stop(writesLast: false);

    /// <summary>Deletes all checkpoints and writes no more, so that the next start scans. Thread safe.</summary>
    public void Discard()
    {
        _state = JobState.Stopped;
        _cleaner.DeleteAll();
    }

    private bool TryChange(JobState from, JobState to) => Interlocked.CompareExchange(ref _state, to, from) == from;

    private NextStep Advance()
    {
        var state = _store.State;
        if (_writing.IsWriting)
        {
            return NextStep.DiskAfter(
                _writing.Continue() ? DiskPolicy.CheckpointBlockPause(state.Backend.Options.LogSyncs) : TimeSpan.Zero);
        }

        return _cleaner.TryClean(state) || _writing.TryBegin(state, isLast: false)
            ? NextStep.Disk
            : _scrubbing.Continue(state);
    }

    private NextStep WriteLast()
    {
        _writing.Finish();
        _store.Backend.Commit();
        _writing.TryBegin(_store.State, isLast: true);
        _writing.Finish();
        _cleaner.TryClean(_store.State);
        return NextStep.Ended;
    }

    private NextStep Guarded(Func<NextStep> work)
    {
        try
        {
            return work();
        }
        catch (Exception problem)
        {
            _writing.Abandon(problem);
            if (problem is (IOException and not BackendFailedException) or UnauthorizedAccessException)
            {
                _options.Log?.NotWritten(problem);
                _cleaner.Clean(_store.State);
                return NextStep.Disk;
            }

            // With these two, the member is stopping, or a snapshot has replaced its store.
            _scrubbing.Dispose();
            if (problem is not (BackendFailedException or ObjectDisposedException))
            {
                _onFatal(problem);
            }

            return NextStep.Ended;
        }
    }
}
