using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// One accepted compaction. It removes dead revisions from the index, one slice at a time, and queues the deletion of
/// their records. If a hash is wanted, further slices compute it. The last slice records that the compaction is
/// finished, so there is a commit after the hash has released its pages. The compaction gate guards the slices.
/// </summary>
internal sealed class CompactionJob
{
    // Takes about two thirds of a millisecond.
    private static long HashedBytesPerSlice => Knob.Of(4 << 20, least: 1);

    private readonly StoreState _state;
    private readonly long _revision;
    private readonly long _previousRevision;
    private readonly Completion<bool> _finished = new();

    // For the hash: the records before the compaction, and the removed revisions that it leaves out, which are those
    // up to the previous compaction. Null if no hash is wanted.
    private HashSet<Revision>? _removed;
    private BackendView? _before;

    // Set when all revisions are removed and the hash remains to be computed.
    private StoreHasher? _hasher;
    private RemovedRevision[] _slice = [];

    // Whether no slice is left, because all have run or the job was abandoned.
    private bool _isDone;

    public CompactionJob(StoreState state, long revision, long previousRevision, bool keepsHash)
    {
        _state = state;
        _revision = revision;
        _previousRevision = previousRevision;
        _removed = keepsHash ? [] : null;
    }

    /// <summary>Main revision. Records that only reads at older revisions could see are removed.</summary>
    public long Revision => _revision;

    /// <summary>The backend that must be committed after the last slice.</summary>
    public Backend Backend => _state.Backend;

    public Task Finished => _finished.Task;

    /// <summary>Hash of the records before the compaction; set when it is finished, if a hash is wanted.</summary>
    public KeyValueHash? Hash { get; private set; }

    /// <inheritdoc cref="HashResult.IsAmbiguous"/>
    public bool IsHashAmbiguous { get; private set; }

    /// <summary>Whether only the hash remains to be computed.</summary>
    public bool IsHashing => _hasher is not null;

    /// <summary>Runs one slice. True when it was the last one, or the compaction was abandoned.</summary>
    public bool RunSlice(int recordsMax, out int removed)
    {
        removed = 0;
        lock (_state.CompactionGate)
        {
            _isDone = _isDone || RunSliceHeld(recordsMax, out removed);
            return _isDone;
        }
    }

    /// <summary>Completes the task, once the last slice is committed.</summary>
    public void Finish()
    {
        Invariant.Check(_isDone, $"compaction {_revision} is finished before its last slice");
        _finished.TrySetResult(true);
    }

    /// <summary>Ends the compaction, because the store was replaced, and completes its task. Thread safe.</summary>
    public void Abandon()
    {
        lock (_state.CompactionGate)
        {
            _isDone = true;
            _before?.Release();
            _before = null;
        }

        Finish();
    }

    private bool RunSliceHeld(int recordsMax, out int count)
    {
        Invariant.Check(!_state.Backend.IsWriting, $"a slice of compaction runs inside a write section");
        count = 0;
        if ((_hasher is null && !Remove(recordsMax, out count)) || !AddToHash())
        {
            return false;
        }

        using (_state.Backend.EnterWrite())
        {
            Failpoint.Hit("compactBeforeSetFinishedCompact");
            MetaBucket.WriteFinishedCompact(_state.Backend, _revision);
            Failpoint.Hit("compactAfterSetFinishedCompact");
        }

        return true;
    }

    // True if the hash is complete or not wanted.
    private bool AddToHash()
    {
        if (_removed is null || _before is null)
        {
            return true;
        }

        _hasher ??= new StoreHasher(_previousRevision, _revision, _removed);
        if (!_hasher.AddSlice(_before, HashedBytesPerSlice))
        {
            return false;
        }

        Hash = _hasher.Result;
        IsHashAmbiguous = _previousRevision > 0 && !_state.Index.KeepsAny(_revision);
        _before.Release();
        _before = null;
        _removed = null;
        _hasher = null;
        return true;
    }

    // True if no revision is left to remove.
    private bool Remove(int recordsMax, out int count)
    {
        var backend = _state.Backend;
        if (_slice.Length != recordsMax)
        {
            _slice = new RemovedRevision[recordsMax];
        }

        if (_removed is not null)
        {
            _before ??= backend.AcquireView();
        }

        Invariant.Check(_revision >= _state.RemovedRevision, $"compaction {_revision} runs after a later one");
        _state.RemovedRevision = _revision;
        using (backend.EnterWrite())
        {
            Invariant.Check(_revision <= _state.CompactRevision, $"readers do not know of compaction {_revision}");
            count = _state.Index.Compact(_revision, _slice);
            backend.DeleteRevisions(_slice.AsSpan(0, count));
        }

        foreach (ref readonly var removed in _slice.AsSpan(0, count))
        {
            if (removed.Revision.Main <= _previousRevision)
            {
                _removed?.Add(removed.Revision);
            }
        }

        return count < _slice.Length;
    }
}
