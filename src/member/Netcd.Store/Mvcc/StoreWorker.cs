using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Store.Checkpoints;
using Netcd.Store.Readers;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// The background loop of a store. Each step is a slice of compaction or a part of a backend commit. After a commit it
/// may start a job that copies data which slow readers keep, or one for checkpoints. It runs on
/// <see cref="BackendOptions.Runtime"/>.
/// </summary>
public sealed class StoreWorker : ILoop, IDisposable
{
    // Pauses between slices after which a commit that is due does not wait for further slices. With the default sleep
    // interval, the limit on slices comes first.
    private static readonly TimeSpan PausesPerCommitMax = TimeSpan.FromMilliseconds(100);

    // How often a compaction that waits for readers checks whether they have released their pages.
    private static readonly TimeSpan ReadersPause = TimeSpan.FromMilliseconds(10);

    private readonly MvccStore _store;
    private readonly TimeProvider _time;
    private readonly Action<Exception> _onFatal;
    private readonly Action _requestCommit;
    private readonly ILoopDriver _driver;
    private readonly IWorkLane _copyLane;
    private readonly Checkpointer? _checkpointer;
    private ITimer? _timer;

    // The current work for slow readers, or the last one.
    private ReaderRelief? _relief;

    // The commit that is between its steps, and when the last one began.
    private RunningCommit? _commit;
    private long _lastCommit;

    // The slices and their pauses since the loop last looked whether a commit is due.
    private int _slices;
    private TimeSpan _paused;

    // The rest of the pause before the next slice.
    private TimeSpan _pauseLeft;

    // When the current compaction began; 0 while there is none.
    private long _compactionBegan;
    private volatile bool _stopping;
    private volatile bool _commitWanted;

    /// <param name="store">The store to work for; its current backend is the one that is committed.</param>
    /// <param name="time">The clock that determines when a commit is due.</param>
    /// <param name="onFatal">Called with a failure that ends the loop. The member must stop.</param>
    public StoreWorker(MvccStore store, TimeProvider time, Action<Exception> onFatal)
    {
        _store = store;
        _time = time;
        _onFatal = onFatal;
        _requestCommit = RequestCommit;
        _lastCommit = time.GetTimestamp();
        var runtime = store.Backend.Options.Runtime;
        _driver = runtime.NewLoop("store", this, onFatal);
        _copyLane = runtime.NewLane("copy for readers", runningMax: 1, WorkLanes.BoundedByCallers);
        _checkpointer = store.Options.Checkpoints is { } files ? new Checkpointer(store, files, time, onFatal) : null;
    }

    /// <summary>Records how long each commit took.</summary>
    public Histogram? CommitSeconds { get; init; }

    /// <summary>Called for each finished compaction, in a step of the loop.</summary>
    public Action<CompactionReport>? Compacted { get; init; }

    // Slices between two commits. Under heavy writing, commits follow each other without a pause, and compaction must
    // keep pace with the revisions that the writes supersede.
    private static int SlicesPerCommitMax => Knob.Of(64, least: 1);

    // Deletions that are committed at once. With one more slice of the default size, they still fit the pool's list.
    private static int DirtyDeletesMax =>
        Knob.Of(SegmentPool.DeletesKeptMax - FlagDefaults.CompactionBatchRecords, least: 1);

    private bool HasManyDeletes =>
        _store.Backend is { DirtyDeletes: > 0, IsRetired: false } backend
        && (backend.DirtyDeletes >= DirtyDeletesMax || backend.Budget.AreRewritesSpent);

    /// <summary>Starts the loop.</summary>
    public void Start()
    {
        var interval = _store.Backend.Options.CommitInterval;
        _timer = _time.CreateTimer(
            static state => ((StoreWorker)state!).Wake(), this, interval, interval); // Always this object.
        _store.Backend.OnCommitWanted = _requestCommit;
        _driver.Start();
    }

    /// <summary>Wakes the loop, because there is work (a compaction was accepted, the backend was replaced).</summary>
    public void Wake() => _driver.Wake();

    /// <summary>Requests a commit soon, without waiting for it.</summary>
    public void RequestCommit()
    {
        _commitWanted = true;
        _driver.Wake();
    }

    /// <inheritdoc/>
    NextStep ILoop.Step()
    {
        Invariant.Check(_driver.IsCurrent, $"a step of the store runs outside its loop");
        if (_stopping)
        {
            return NextStep.Ended;
        }

        if (_commit is { } commit)
        {
            var next = commit.Writing is { } writing ? commit.Backend.ContinueCommit(writing) : NextStep.Ended;
            return next.Kind == NextStepKind.Ended ? EndCommit(commit) : next;
        }

        // Set again, because the store may have been replaced.
        var backend = _store.Backend;
        backend.OnCommitWanted = _requestCommit;
        var isCompacting = _store.IsCompacting;
        if (!isCompacting || _slices >= SlicesPerCommitMax || _paused >= PausesPerCommitMax
            || HasManyDeletes)
        {
            (_slices, _paused) = (0, TimeSpan.Zero);
            if (IsCommitDue(backend))
            {
                _commitWanted = false;
                _lastCommit = _time.GetTimestamp();
                return BeginCommit(backend, compaction: null);
            }
        }

        if (!isCompacting)
        {
            (_pauseLeft, _compactionBegan) = (TimeSpan.Zero, 0);
            return NextStep.Idle;
        }

        if (_pauseLeft == TimeSpan.Zero && WaitsForReaders(backend))
        {
            StartRelief(backend);
            _pauseLeft = ReadersPause;
        }

        return _pauseLeft > TimeSpan.Zero ? PauseCompaction() : CompactSlice();
    }

    /// <summary>Ends the loop after its current step. Disposing the backend commits the rest.</summary>
    public void Dispose() => Stop(writesCheckpoint: false);

    /// <summary>Does the same, and then may write a checkpoint. Nobody else may write to the store any more.</summary>
    public void Stop(bool writesCheckpoint)
    {
        _stopping = true;
        _timer?.Dispose();
        _store.Backend.Hurry();
        _driver.Join();
        _store.Backend.OnCommitWanted = null;
        _relief?.Stop();
        _checkpointer?.Stop(writesCheckpoint);
    }

    /// <summary>Has the whole database checked soon. Thread safe.</summary>
    public void RequestScrub()
    {
        _checkpointer?.RequestScrub();
        RequestCommit();
    }

    /// <inheritdoc cref="Checkpointer.Discard"/>
    public void DiscardCheckpoints() => _checkpointer?.Discard();

    private bool IsCommitDue(Backend backend) =>
        _commitWanted
        || HasManyDeletes
        || backend.DirtyBytes >= backend.Options.DirtyBytesMax
        || _time.GetElapsedTime(_lastCommit) >= backend.Options.CommitInterval;

    private NextStep BeginCommit(Backend backend, CompactionJob? compaction)
    {
        var commit = new RunningCommit(backend, backend.BeginCommit(), compaction);
        _commit = commit;
        return commit.Writing is null ? EndCommit(commit) : NextStep.Disk;
    }

    private NextStep EndCommit(RunningCommit commit)
    {
        _commit = null;

        // Also after a compaction's commit, because there is hardly another while compactions follow each other.
        StartRelief(commit.Backend);
        if (commit.Compaction is { } compaction)
        {
            FinishCompaction(compaction);
            _checkpointer?.StartIfNeeded();
            return NextStep.Again;
        }

        CommitSeconds?.ObserveSince(_time, _lastCommit);
        _checkpointer?.StartIfNeeded();

        // Whoever wanted another commit in the meantime has woken the loop.
        return _store.IsCompacting ? NextStep.Again : NextStep.Idle;
    }

    private void StartRelief(Backend backend)
    {
        if (_relief is not { IsEnded: false } && _store.SlowReaders.FindRelief(backend, _onFatal) is { } relief)
        {
            _relief = relief;
            Invariant.Check(_copyLane.TryRun(relief), $"a lane without a limit is full");
        }
    }

    // Asked before the first deletions of each commit. Only readers can leave such a commit without an allowance.
    private bool WaitsForReaders(Backend backend)
    {
        if (!_store.IsDeletingRecords || backend.DirtyDeletes > 0)
        {
            return false;
        }

        backend.ReleasePages();
        return backend.Budget.AreRewritesSpent;
    }

    // A long pause is taken in parts, so that it holds back no commit.
    private NextStep PauseCompaction()
    {
        var part = TimeSpan.FromTicks(Math.Min(_pauseLeft.Ticks, (PausesPerCommitMax - _paused).Ticks));
        _pauseLeft -= part;
        _paused += part;
        return NextStep.Pause(part);
    }

    private NextStep CompactSlice()
    {
        var began = _time.GetTimestamp();
        _compactionBegan = _compactionBegan == 0 ? began : _compactionBegan;
        var isAtIndex = _store.IsCompactingIndex;
        var done = _store.CompactSlice();
        var milliseconds = _time.GetElapsedTime(began).TotalMilliseconds;
        _store.Metrics.CompactionPauseMilliseconds.Observe(milliseconds);
        if (isAtIndex)
        {
            _store.Metrics.IndexCompactionPauseMilliseconds.Observe(milliseconds);
        }

        _slices++;
        _pauseLeft = _store.CompactionPause;
        return done is null ? NextStep.Again : BeginCommit(done.Backend, done);
    }

    private void FinishCompaction(CompactionJob compaction)
    {
        var took = _time.GetElapsedTime(_compactionBegan);
        _compactionBegan = 0;
        if (_store.TryFinishCompaction(compaction))
        {
            _store.Metrics.CompactionMilliseconds.Observe(took.TotalMilliseconds);
            _store.Metrics.LastCompactionUnixSeconds = _time.GetUtcNow().ToUnixTimeSeconds();
            Compacted?.Invoke(new CompactionReport(compaction.Revision, compaction.Hash, took));
        }

        _pauseLeft = _store.IsCompacting ? _pauseLeft : TimeSpan.Zero;
    }

    /// <param name="Backend">The backend, which a snapshot may replace between two steps.</param>
    /// <param name="Writing">Null if there was nothing to write.</param>
    /// <param name="Compaction">The compaction that this commit finishes, if any.</param>
    private readonly record struct RunningCommit(Backend Backend, BackendCommit? Writing, CompactionJob? Compaction);
}
