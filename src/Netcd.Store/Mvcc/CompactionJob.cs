using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// One accepted compaction, in slices. It drops all dead revisions from the index, and then queues the deletion of
/// their records in the order of the file. If a hash is wanted, further slices compute it. The last slice records that
/// the compaction is finished, so there is a commit after the hash has released its pages. The compaction gate guards
/// the slices.
/// </summary>
internal sealed class CompactionJob
{
    // Takes about two thirds of a millisecond.
    private static long HashedBytesPerSlice => Knob.Of(4 << 20, least: 1);

    // A slice of the index is larger than one of deletions, so that its pauses add only a third to a compaction.
    private const int IndexSliceFactor = 3;

    // Writers wait for such a slice. Its list stays below the size of a large object.
    private static int DroppedPerSlice => Knob.Of(3000, least: 1);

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
    private Stage _stage;

    public CompactionJob(StoreState state, long revision, long previousRevision, bool keepsHash)
    {
        _state = state;
        _revision = revision;
        _previousRevision = previousRevision;
        _removed = keepsHash ? [] : null;
    }

    private enum Stage
    {
        Accepted,
        Dropping,
        Deleting,
        Hashing,

        // No slice is left, because all have run or the job was abandoned.
        Done,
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

    /// <summary>Whether it is at work on the index or the hash, which writes nothing to the disk.</summary>
    public bool WritesNothing => _stage is Stage.Dropping or Stage.Hashing;

    /// <summary>Whether the next slice works on the index.</summary>
    public bool IsAtIndex => _stage is Stage.Accepted or Stage.Dropping;

    /// <summary>Runs one slice. True when it was the last one, or the compaction was abandoned.</summary>
    public bool RunSlice(int recordsMax, out int removed)
    {
        removed = 0;
        lock (_state.CompactionGate)
        {
            return _stage == Stage.Done || RunSliceHeld(recordsMax, out removed);
        }
    }

    /// <summary>Completes the task, once the last slice is committed.</summary>
    public void Finish()
    {
        Invariant.Check(_stage == Stage.Done, $"compaction {_revision} is finished before its last slice");
        _finished.TrySetResult(true);
    }

    /// <summary>Ends the compaction, because the store was replaced, and completes its task. Thread safe.</summary>
    public void Abandon()
    {
        lock (_state.CompactionGate)
        {
            _stage = Stage.Done;
            _before?.Release();
            _before = null;
        }

        Finish();
    }

    private bool RunSliceHeld(int recordsMax, out int count)
    {
        Invariant.Check(!_state.Backend.IsWriting, $"a slice of compaction runs inside a write section");
        count = 0;
        if (_stage == Stage.Accepted)
        {
            Begin();
        }

        if (_stage == Stage.Dropping)
        {
            DropFromIndex((int)Math.Min(DroppedPerSlice, (long)IndexSliceFactor * recordsMax));
        }

        if (_stage == Stage.Deleting)
        {
            count = DeleteRecords(recordsMax);
        }

        if (_stage != Stage.Hashing || !AddToHash())
        {
            return false;
        }

        using (_state.Backend.EnterWrite())
        {
            Failpoint.Hit("compactBeforeSetFinishedCompact");
            MetaBucket.WriteFinishedCompact(_state.Backend, _revision);
            Failpoint.Hit("compactAfterSetFinishedCompact");
        }

        _stage = Stage.Done;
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

    private void Begin()
    {
        Invariant.Check(_revision >= _state.RemovedRevision, $"compaction {_revision} runs after a later one");
        Invariant.Check(_state.Dead.IsEmpty, $"compaction {_revision} begins before the last one has ended");
        _before = _removed is null ? null : Backend.AcquireView();
        _state.RemovedRevision = _revision;
        _stage = Stage.Dropping;
    }

    private void DropFromIndex(int revisionsMax)
    {
        var dropped = SliceOf(revisionsMax);
        using (Backend.EnterWrite())
        {
            Invariant.Check(_revision <= _state.CompactRevision, $"readers do not know of compaction {_revision}");
            dropped = dropped[.._state.Index.Compact(_revision, dropped)];
        }

        _state.Dead.Add(dropped);
        foreach (ref readonly var removed in dropped)
        {
            if (removed.Revision.Main <= _previousRevision)
            {
                _removed?.Add(removed.Revision);
            }
        }

        _stage = dropped.Length < revisionsMax ? Stage.Deleting : _stage;
    }

    private int DeleteRecords(int recordsMax)
    {
        var slice = SliceOf(recordsMax);
        var count = _state.Dead.Take(slice);
        using (Backend.EnterWrite())
        {
            Backend.DeleteRevisions(slice[..count]);
        }

        _stage = count < recordsMax ? Stage.Hashing : _stage;
        return count;
    }

    private Span<RemovedRevision> SliceOf(int length)
    {
        _slice = _slice.Length < length ? new RemovedRevision[length] : _slice;
        return _slice.AsSpan(0, length);
    }
}
