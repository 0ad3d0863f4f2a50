using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// A job that writes checkpoints when they are due, deletes those that the database does not name, and runs the
/// <see cref="DeferredScan"/>. It ends when there is nothing to do, and <see cref="StartIfNeeded"/> starts it again.
/// </summary>
internal sealed class Checkpointer : ILoop, IDisposable
{
    // Checkpoints take at most a hundredth of a processor.
    private const int RestPerWork = 100;

    // Without a compaction, a checkpoint is due when the later records are this many times its size.
    private const int RecordBytesPerByte = 4;

    // The scan takes at most a quarter of the time, and reads at most 100 MB a second.
    private const int ScanPausePerWork = 3;
    private const int ScansMax = 3;
    private static readonly TimeSpan ScanPauseMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan BlockPause = TimeSpan.FromMilliseconds(1);

    private readonly MvccStore _store;
    private readonly CheckpointOptions _options;
    private readonly TimeProvider _time;
    private readonly Action<Exception> _onFatal;
    private readonly IWorkLane _lane;
    private readonly Prng _ids;

    // Held for a step. Guards the fields below, which the store's loop also reads while the job is not running.
    private readonly Lock _step = new();
    private CheckpointWriter? _writer;
    private (DeferredScan Scan, long Began)? _scan;
    private (long Since, TimeSpan Length) _rest;
    private (long Since, TimeSpan Length) _scanRest;
    private int _finishedScans;

    // The only checkpoint in the folder; zero if it has none, and null if it may have others.
    private ulong? _onlyFile;
    private volatile bool _isRunning;
    private volatile bool _isStopped;

    public Checkpointer(MvccStore store, CheckpointOptions options, TimeProvider time, Action<Exception> onFatal)
    {
        (_store, _options, _time, _onFatal) = (store, options, time, onFatal);
        _lane = store.Backend.Options.Runtime.NewLane("checkpoint", runningMax: 1, WorkLanes.BoundedByCallers);
        _ids = new Prng(options.Seed);
        Try(() => _onlyFile = Checkpoint.List(options).Count == 0 ? 0 : null);
    }

    private static TimeSpan RestMin =>
        TimeSpan.FromMilliseconds(Knob.Of(1000, least: 20, "CheckpointRestMilliseconds"));

    /// <summary>Called by the store's loop from time to time.</summary>
    public void StartIfNeeded()
    {
        var state = _store.State;
        if (!_isRunning && !_isStopped && (IsScanDue(state) || IsUntidy(state) || IsDue(state, isLast: false)))
        {
            _isRunning = true;
            Invariant.Check(_lane.TryRun(this), $"a lane without a limit is full");
        }
    }

    public NextStep Step()
    {
        lock (_step)
        {
            var next = _isStopped ? NextStep.Ended : Guarded(Advance);
            _isRunning = next.Kind != NextStepKind.Ended;
            return next;
        }
    }

    /// <summary>Ends the job after its current step.</summary>
    /// <param name="writesLast">Whether to write a checkpoint now, if that shortens the next start.</param>
    public void Stop(bool writesLast)
    {
        var wasStopped = _isStopped;
        _isStopped = true;
        lock (_step)
        {
            EndScan();
            if (writesLast && !wasStopped)
            {
                Guarded(WriteLast);
            }

            EndWriter(TimeSpan.Zero);
        }
    }

    public void Dispose() => Stop(writesLast: false);

    /// <summary>Deletes all checkpoints and writes no more, so that the next start scans. Thread safe.</summary>
    public void Discard()
    {
        _isStopped = true;
        DeleteAllBut(0);
    }

    // A file that cannot be listed or deleted only takes space.
    private static void Try(Action work)
    {
        try
        {
            work();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The next start tries again.
        }
    }

    private NextStep Guarded(Func<NextStep> work)
    {
        try
        {
            return work();
        }
        catch (Exception problem)
        {
            EndWriter(rest: problem is ObjectDisposedException ? TimeSpan.Zero : 60 * RestMin);
            if (problem is (IOException and not BackendFailedException) or UnauthorizedAccessException)
            {
                _options.Log?.NotWritten(problem);
                Tidy(_store.State);
                return NextStep.Disk;
            }

            // With these two, the member is stopping, or a snapshot has replaced its store.
            EndScan();
            if (problem is not (BackendFailedException or ObjectDisposedException))
            {
                Discard();
                _onFatal(problem);
            }

            return NextStep.Ended;
        }
    }

    private NextStep Advance()
    {
        var state = _store.State;
        if (_writer is not null)
        {
            return ContinueWriter() ? NextStep.Pause(BlockPause) : NextStep.Disk;
        }

        if (IsUntidy(state))
        {
            Tidy(state);
            return NextStep.Disk;
        }

        return TryBeginWriter(state, isLast: false) ? NextStep.Disk : ContinueScan(state);
    }

    private NextStep WriteLast()
    {
        while (_writer is not null && ContinueWriter())
        {
            // It was begun before the stop.
        }

        _store.Backend.Commit();
        for (var hasMore = TryBeginWriter(_store.State, isLast: true); hasMore;)
        {
            hasMore = ContinueWriter();
        }

        if (IsUntidy(_store.State))
        {
            Tidy(_store.State);
        }

        return NextStep.Ended;
    }

    // After a compaction, a new checkpoint stays ahead of the next one: Kubernetes compacts up to the last one's time.
    private bool IsDue(StoreState state, bool isLast)
    {
        if (!_options.IsFor(state.Backend) || _store.IsCompacting
            || (!isLast && _time.GetElapsedTime(_rest.Since) < _rest.Length))
        {
            return false;
        }

        return state.Checkpoint is not { } last
            || (state.CompactRevision != last.CompactRevision && state.CurrentRevision > last.Revision)
            || state.Backend.RecordCost - last.RecordCost
                >= (isLast ? last.Bytes : Math.Max(_options.DatabaseBytesMin, RecordBytesPerByte * last.Bytes));
    }

    private bool TryBeginWriter(StoreState state, bool isLast)
    {
        if (!IsDue(state, isLast))
        {
            return false;
        }

        lock (state.CompactionGate)
        {
            if (!_store.IsCompacting)
            {
                _writer = new CheckpointWriter(state, _store.Lessor, _options, _ids.NextUInt64() | 1, _time);
                _onlyFile = null;
            }
        }

        return _writer is not null;
    }

    private bool ContinueWriter()
    {
        Invariant.Check(_writer is not null);
        if (_writer.Continue())
        {
            return true;
        }

        EndWriter(RestMin);
        return false;
    }

    private void EndWriter(TimeSpan rest)
    {
        if (_writer is { } writer)
        {
            _writer = null;
            _rest = (_time.GetTimestamp(), TimeSpan.FromTicks(Math.Max(rest.Ticks, RestPerWork * writer.Work.Ticks)));
            writer.Dispose();
        }
    }

    private bool IsUntidy(StoreState state) =>
        _onlyFile != (state.Checkpoint?.Id ?? 0) || (state.Checkpoint is not null && !_options.IsFor(state.Backend));

    private void Tidy(StoreState state)
    {
        if (state.Checkpoint is not null && !_options.IsFor(state.Backend))
        {
            state.Checkpoint = null;
            state.Backend.DropTag();
        }

        _onlyFile = state.Checkpoint?.Id ?? 0;
        DeleteAllBut(_onlyFile.Value);
    }

    private void DeleteAllBut(ulong id) => Try(() =>
    {
        foreach (var path in Checkpoint.List(_options).Where(path => path != Checkpoint.PathOf(_options, id)))
        {
            Try(() => _options.Disk.DeleteFile(path));
        }
    });

    private NextStep ContinueScan(StoreState state)
    {
        if (_scan?.Scan.IsOutdated == true)
        {
            EndScan();
        }

        if (!IsScanDue(state))
        {
            return NextStep.Ended;
        }

        var began = _time.GetTimestamp();
        if (_scan?.Scan.IsInTheWay(_store.IsDeletingRecords) == true)
        {
            EndScan();
            _scanRest = (began, _scanRest.Length == TimeSpan.Zero ? 10 * RestMin : 2 * _scanRest.Length);
            _options.Log?.CheckPostponed(_scanRest.Length);
            return NextStep.Ended;
        }

        var (scan, since) = _scan ??= (new DeferredScan(state, _store.Lessor), began);
        if (scan.Continue())
        {
            var pause = Math.Max(ScanPauseMin.Ticks, ScanPausePerWork * _time.GetElapsedTime(began).Ticks);
            return NextStep.Pause(TimeSpan.FromTicks(pause));
        }

        state.IsUnchecked = !scan.ComparesKeys && ++_finishedScans < ScansMax;
        _options.Log?.Checked(scan.ReadBytes, scan.ComparesKeys, _time.GetElapsedTime(since));
        EndScan();
        return NextStep.Ended;
    }

    private bool IsScanDue(StoreState state) =>
        state.IsUnchecked && _time.GetElapsedTime(_scanRest.Since) >= _scanRest.Length;

    private void EndScan()
    {
        _scan?.Scan.Dispose();
        _scan = null;
    }
}
