using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt.Writing;
using Netcd.Scheduling;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// One accepted compaction, in slices. It drops all dead revisions from the index, computes the hash if one is wanted,
/// and then queues the deletion of the records in the order of the file. It keeps no state of the backend between two
/// slices. The last slice records that the compaction is finished. The compaction gate guards the slices.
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

    // The removed revisions that the hash leaves out, which are those up to the previous compaction. Null if no hash is
    // wanted, or it is complete.
    private HashSet<Revision>? _removed;
    private StoreHasher? _hasher;

    // Deletions since the last full batch. The budget may cut a batch into several slices.
    private int _deletedInBatch;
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
        Hashing,
        Deleting,

        // No slice is left, because all have run or the job was abandoned.
        Done,
    }

    /// <summary>Main revision. Records that only reads at older revisions could see are removed.</summary>
    public long Revision => _revision;

    /// <summary>The backend that must be committed after the last slice.</summary>
    public Backend Backend => _state.Backend;

    public Task Finished => _finished.Task;

    /// <summary>Whether it began before the store was opened, so that some of its records may be gone.</summary>
    public bool IsResumed { get; init; }

    /// <summary>Hash of the records before the compaction; set when it is finished, if a hash is wanted.</summary>
    public KeyValueHash? Hash { get; private set; }

    /// <inheritdoc cref="HashResult.IsAmbiguous"/>
    public bool IsHashAmbiguous { get; private set; }

    /// <summary>Whether it is at work on the index or the hash, or in the middle of a batch of deletions.</summary>
    public bool IsWithinBatch => _stage is Stage.Dropping or Stage.Hashing || _deletedInBatch > 0;

    /// <summary>Whether the next slice deletes records.</summary>
    public bool IsDeleting => _stage == Stage.Deleting;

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

        if (_stage == Stage.Hashing && AddToHash())
        {
            _stage = Stage.Deleting;
        }

        if (_stage != Stage.Deleting || !DeleteRecords(recordsMax, out count))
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

    // True if the hash is complete or not wanted. Each slice may read another state of the backend, because the records
    // up to the revision do not change until this job deletes them.
    private bool AddToHash()
    {
        if (_removed is null)
        {
            return true;
        }

        _hasher ??= new StoreHasher(_previousRevision, _revision, _removed);
        var view = Backend.AcquireView();
        try
        {
            if (!_hasher.AddSlice(view, HashedBytesPerSlice))
            {
                return false;
            }
        }
        finally
        {
            view.Release();
        }

        Hash = _hasher.Result;
        IsHashAmbiguous = _previousRevision > 0 && !_state.Index.KeepsAny(_revision);
        _removed = null;
        _hasher = null;
        return true;
    }

    private void Begin()
    {
        Invariant.Check(_revision >= _state.RemovedRevision, $"compaction {_revision} runs after a later one");
        Invariant.Check(_state.Dead.IsEmpty, $"compaction {_revision} begins before the last one has ended");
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

        _stage = dropped.Length < revisionsMax ? Stage.Hashing : _stage;
    }

    // True if no record is left.
    private bool DeleteRecords(int recordsMax, out int count)
    {
        var slice = SliceOf(recordsMax)[_deletedInBatch..];
        var view = Backend.AcquireView();
        RewriteCost cost;
        try
        {
            count = TakeWithinBudget(view, slice, out cost);
        }
        finally
        {
            view.Release();
        }

        using (Backend.EnterWrite())
        {
            Backend.DeleteRevisions(slice[..count], cost, mustExist: !IsResumed);
        }

        var isDone = count < slice.Length && _state.Dead.IsEmpty;
        _deletedInBatch = isDone ? 0 : (_deletedInBatch + count) % recordsMax;
        return isDone;
    }

    // Takes the records of at least one leaf, because a leaf may be larger than the whole allowance.
    private int TakeWithinBudget(BackendView view, Span<RemovedRevision> slice, out RewriteCost cost)
    {
        var (allowance, spent) = (Backend.Budget.Rewrites, Backend.DirtyRewrites);
        var meter = new DeletionMeter(view.Pages.Bucket(BucketId.Key));
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var count = 0;
        cost = default;
        while (count < slice.Length && !_state.Dead.IsEmpty)
        {
            var (revision, isTombstone, _) = _state.Dead.First;
            var costsMore = meter.MoveTo(key[..RevisionKey.Write(key, revision, isTombstone)]);
            if (view.Frozen is { } frozen && frozen.Revisions.IndexOf(revision) >= 0)
            {
                // Another thread is writing this record, so its leaf is unknown. At worst, that commit is copied.
                (cost, costsMore) = (new RewriteCost(0, frozen.DirtyBytes), true);
            }

            if (costsMore && count > 0 && allowance.IsSpentBy(spent.Plus(cost).Plus(meter.Cost)))
            {
                break;
            }

            meter.Delete();
            count += _state.Dead.Take(slice.Slice(count, 1));
        }

        cost = cost.Plus(meter.Finish());
        return count;
    }

    private Span<RemovedRevision> SliceOf(int length)
    {
        _slice = _slice.Length < length ? new RemovedRevision[length] : _slice;
        return _slice.AsSpan(0, length);
    }
}

/// <summary>A finished compaction.</summary>
/// <param name="Revision">Main revision. Records that only reads at older revisions could see are gone.</param>
/// <param name="Hash">Hash of the records before it; null if it was not wanted or could not be computed.</param>
/// <param name="Took">Duration of the compaction.</param>
public sealed record CompactionReport(long Revision, KeyValueHash? Hash, TimeSpan Took);
