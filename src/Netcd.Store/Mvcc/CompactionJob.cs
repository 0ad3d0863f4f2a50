using Netcd.Base;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// One accepted compaction. It removes dead revisions from the index, one slice at a time, and queues the deletion of
/// their records. If a hash is wanted, further slices compute it. The last slice records that the compaction is
/// finished, so there is a commit after the hash has released its pages. Background loop only.
/// </summary>
internal sealed class CompactionJob
{
    // Takes about two thirds of a millisecond.
    private const long HashedBytesPerSlice = 4 << 20;

    private readonly StoreState _state;
    private readonly long _revision;
    private readonly long _previousRevision;
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // For the hash: the records before the compaction, and the removed revisions that it leaves out, which are those
    // up to the previous compaction. Null if no hash is wanted.
    private HashSet<Revision>? _removed;
    private BackendView? _before;

    // Set when all revisions are removed and the hash remains to be computed.
    private StoreHasher? _hasher;
    private RemovedRevision[] _slice = [];

    // Guarded by the compaction gate.
    private bool _abandoned;

    public CompactionJob(StoreState state, long revision, long previousRevision, bool keepsHash)
    {
        _state = state;
        _revision = revision;
        _previousRevision = previousRevision;
        _removed = keepsHash ? [] : null;
    }

    /// <summary>Main revision. Records that only reads at older revisions could see are removed.</summary>
    public long Revision => _revision;

    public Task Finished => _finished.Task;

    /// <summary>Hash of the records before the compaction; set when it is finished, if a hash is wanted.</summary>
    public KeyValueHash? Hash { get; private set; }

    /// <summary>Whether only the hash remains to be computed.</summary>
    public bool IsHashing => _hasher is not null;

    /// <summary>Runs one slice. True when the compaction is finished and committed, or was abandoned.</summary>
    public bool RunSlice(int recordsMax, Action? commitPause, out int removed)
    {
        removed = 0;
        lock (_state.CompactionGate)
        {
            if (!_abandoned && !RunSliceHeld(recordsMax, out removed))
            {
                return false;
            }
        }

        _state.Backend.Commit(commitPause);
        _finished.TrySetResult();
        return true;
    }

    /// <summary>Ends the compaction, because the store was replaced, and completes its task. Thread safe.</summary>
    public void Abandon()
    {
        lock (_state.CompactionGate)
        {
            _abandoned = true;
            _before?.Release();
            _before = null;
        }

        _finished.TrySetResult();
    }

    private bool RunSliceHeld(int recordsMax, out int count)
    {
        count = 0;
        if ((_hasher is null && !Remove(recordsMax, out count)) || !AddToHash())
        {
            return false;
        }

        using (_state.Backend.EnterWrite())
        {
            MetaBucket.WriteFinishedCompact(_state.Backend, _revision);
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

        _state.RemovedRevision = _revision;
        using (backend.EnterWrite())
        {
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
