using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Store.Readers;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// The background loop of a store: runs slices of compaction, commits the backend when that is due, and copies data
/// that slow readers keep. It has one thread, and a second one while such copies are made. A simulation can run its
/// steps instead.
/// </summary>
public sealed class StoreWorker : IDisposable
{
    // Slices between two commits. Under heavy writing, commits follow each other without a pause, and compaction must
    // keep pace with the revisions that the writes supersede.
    private const int SlicesPerStepMax = 64;

    // Deletions that are committed at once. With one more slice of the default size, they still fit the pool's list.
    private const int DirtyDeletesMax = SegmentPool.DeletesKeptMax - FlagDefaults.CompactionBatchRecords;

    // A thread that wakes up behind a running one may wait for the scheduler's next tick, often 4 ms. So the loop runs
    // for fractions of a millisecond, even inside a commit. Others may wait for the commit, so its pauses are short.
    private static readonly TimeSpan CommitPause = TimeSpan.FromMilliseconds(1);

    // Pauses between slices after which a commit that is due does not wait for the end of the step. With the default
    // sleep interval, the step ends first.
    private static readonly TimeSpan PausesPerCommitMax = TimeSpan.FromMilliseconds(100);

    private readonly MvccStore _store;
    private readonly Action _pauseCommit;
    private readonly TimeProvider _time;
    private readonly Action<Exception> _onFatal;
    private readonly AutoResetEvent _wake = new(initialState: false);

    // Set when the loop must end; pauses wait for it.
    private readonly ManualResetEvent _stopped = new(initialState: false);
    private Thread? _thread;

    // The current work for slow readers, or the last one.
    private ReaderRelief? _relief;
    private Thread? _reliefThread;
    private ITimer? _timer;
    private long _lastCommit;

    // The pauses between slices since the loop last looked whether a commit is due.
    private TimeSpan _paused;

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
        _pauseCommit = () => Pause(CommitPause);
        _time = time;
        _onFatal = onFatal;
        _lastCommit = time.GetTimestamp();
    }

    /// <summary>Records how long each commit took.</summary>
    public Histogram? CommitSeconds { get; init; }

    /// <summary>Called for each finished compaction, on the loop's thread.</summary>
    public Action<CompactionReport>? Compacted { get; init; }

    /// <summary>Starts the loop on a thread of its own.</summary>
    public void Start()
    {
        Invariant.Check(_thread is null, $"the store worker is already running");
        _timer = _time.CreateTimer(
            static state => ((StoreWorker)state!)._wake.Set(), // Always this object.
            this,
            _store.Backend.Options.CommitInterval,
            _store.Backend.Options.CommitInterval);
        _thread = new Thread(Run) { IsBackground = true, Name = "store" };
        _store.Backend.OnCommitWanted = RequestCommit;
        try
        {
            _thread.Start();
        }
        catch
        {
            // A thread that the system refuses to start cannot be joined.
            _thread = null;
            throw;
        }
    }

    /// <summary>Wakes the loop, because there is work (a compaction was accepted, the backend was replaced).</summary>
    public void Wake() => _wake.Set();

    /// <summary>Requests a commit soon, without waiting for it.</summary>
    public void RequestCommit()
    {
        _commitWanted = true;
        _wake.Set();
    }

    /// <summary>
    /// Does one step: some slices of compaction if there are any, and a commit if it is due. True if there is more to
    /// do at once. For simulations, instead of <see cref="Start"/>.
    /// </summary>
    public bool RunOnce()
    {
        var more = CompactSlice();
        for (var slices = 1; more && slices < SlicesPerStepMax && !_stopping && !HasManyDeletes(); slices++)
        {
            PauseCompaction(_store.CompactionPause);
            more = CompactSlice();
        }

        CommitIfDue();
        return more;
    }

    /// <summary>
    /// Ends the loop and waits for the current step. Does not commit; disposing the backend does that.
    /// </summary>
    public void Dispose()
    {
        _stopping = true;
        _store.Backend.OnCommitWanted = null;
        _timer?.Dispose();

        // The events are not disposed, because others may still request work, which nobody will do.
        _stopped.Set();
        _wake.Set();
        _thread?.Join();
        _relief?.Stop();
        _reliefThread?.Join();
    }

    private void CommitIfDue()
    {
        _paused = TimeSpan.Zero;
        var backend = _store.Backend;
        if (_thread is not null && !_stopping)
        {
            // Set again, because the store may have been replaced.
            backend.OnCommitWanted = RequestCommit;
        }

        var options = backend.Options;
        if (_commitWanted
            || HasManyDeletes()
            || backend.DirtyBytes >= options.DirtyBytesMax
            || _time.GetElapsedTime(_lastCommit) >= options.CommitInterval)
        {
            _commitWanted = false;
            _lastCommit = _time.GetTimestamp();
            backend.Commit(_pauseCommit);
            CommitSeconds?.ObserveSince(_time, _lastCommit);
            RelieveReaders(backend);
        }
    }

    private void PauseCompaction(TimeSpan length)
    {
        while (length > TimeSpan.Zero && _thread is not null && !_stopping)
        {
            var part = TimeSpan.FromTicks(Math.Min(length.Ticks, (PausesPerCommitMax - _paused).Ticks));
            Pause(part);
            length -= part;
            _paused += part;
            if (_paused >= PausesPerCommitMax)
            {
                CommitIfDue();
            }
        }
    }

    private bool HasManyDeletes() => _store.Backend.DirtyDeletes >= DirtyDeletesMax;

    private void Pause(TimeSpan length)
    {
        if (_thread is not null)
        {
            _stopped.WaitOne(length);
        }
    }

    private void RelieveReaders(Backend backend)
    {
        if (_reliefThread is { IsAlive: true } || _store.SlowReaders.FindRelief(backend) is not { } relief)
        {
            return;
        }

        if (_thread is null)
        {
            relief.Run();
            return;
        }

        _relief = relief;
        _reliefThread = new Thread(() => Run(relief)) { IsBackground = true, Name = "store-copies" };
        try
        {
            _reliefThread.Start();
        }
        catch (Exception refused) when (refused is ThreadStartException or OutOfMemoryException)
        {
            // The system refused to start a thread. Try again after the next commit.
            _reliefThread = null;
        }
    }

    private void Run(ReaderRelief relief)
    {
        try
        {
            relief.Run();
        }
        catch (Exception problem)
        {
            _onFatal(problem);
        }
    }

    private bool CompactSlice()
    {
        if (!_store.IsCompacting)
        {
            return false;
        }

        var began = _time.GetTimestamp();
        _compactionBegan = _compactionBegan == 0 ? began : _compactionBegan;
        var more = _store.RunCompactionSlice(_pauseCommit);
        var metrics = _store.Metrics;
        var milliseconds = _time.GetElapsedTime(began).TotalMilliseconds;
        metrics.CompactionPauseMilliseconds.Observe(milliseconds);
        metrics.IndexCompactionPauseMilliseconds.Observe(milliseconds);
        if (_store.TakeFinished() is { } finished)
        {
            var took = _time.GetElapsedTime(_compactionBegan);
            metrics.CompactionMilliseconds.Observe(took.TotalMilliseconds);
            metrics.LastCompactionUnixSeconds = _time.GetUtcNow().ToUnixTimeSeconds();
            Compacted?.Invoke(new CompactionReport(finished.Revision, finished.Hash, took));
            _compactionBegan = _time.GetTimestamp();
        }

        _compactionBegan = more ? _compactionBegan : 0;
        return more;
    }

    private void Run()
    {
        try
        {
            while (!_stopping)
            {
                if (!RunOnce())
                {
                    _wake.WaitOne();
                }
            }
        }
        catch (Exception problem)
        {
            _onFatal(problem);
        }
    }
}
