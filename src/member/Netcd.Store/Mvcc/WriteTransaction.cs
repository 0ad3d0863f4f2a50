using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Ranges;
using Netcd.Store.Storage;
using Netcd.Store.Watch;

namespace Netcd.Store.Mvcc;

/// <summary>
/// One write transaction of the store. Its changes share one main revision and become readable together when it ends.
/// It sees its own changes. It cannot be rolled back, so everything that may make a request fail is checked before the
/// first change. Used on the writer's thread only. There is one object per store, valid from
/// <see cref="MvccStore.BeginWrite"/> to <see cref="End"/>.
/// </summary>
public sealed class WriteTransaction
{
    private readonly RangeSelectionPool _selections;
    private readonly Lessor? _lessor;
    private readonly StoreMetrics _metrics;
    private StoreState? _state;
    private BackendView? _view;
    private WriteSection _section;
    private long _beginRevision;
    private int _changes;

    // Number of puts, deletions and ranges in this transaction.
    private int _operations;

    internal WriteTransaction(RangeSelectionPool selections, Lessor? lessor, StoreMetrics metrics)
    {
        _metrics = metrics;
        _selections = selections;
        _lessor = lessor;
    }

    /// <summary>Number of changes so far, which is the sub revision of the next one.</summary>
    public int Changes => _changes;

    /// <summary>
    /// The revision for reads inside and for the answer's header: the next one, once something has changed.
    /// </summary>
    public long Revision => _changes > 0 ? _beginRevision + 1 : _beginRevision;

    internal WatchHub? Watchers { get; set; }

    /// <summary>Test builds call it before each change except the first, so that it can make an entry fail.</summary>
    internal Action? BetweenChanges { get; set; }

    private StoreState State
    {
        get
        {
            Invariant.Check(_state is not null, $"no write transaction is open");
            return _state;
        }
    }

    // Most transactions read no record, and need no view.
    private BackendView View => _view ??= State.Backend.AcquireView();

    /// <summary>
    /// Sets a key. The lease must exist, or be none, which detaches the key from its previous lease. The caller must
    /// have checked that.
    /// </summary>
    public PutOutcome Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, LeaseId lease)
    {
        _operations++;
        _metrics.Puts.Increment();
        _metrics.PutBytes.Add(key.Length + value.Length);
        var state = State;
        var revision = NextRevision();
        var record = new NewRecord(state.Backend, revision, key, value, lease);
        var outcome = state.Index.Put(key, revision, ref record);
        _changes++;
        Watchers?.Append(revision, isTombstone: false, record.Stored);
        UpdateLease(key, lease, outcome.Existed);
        return outcome;
    }

    /// <summary>
    /// Deletes every live key of a range in key order, each with its own tombstone. The end has the same meaning as in
    /// <see cref="RangeQuery"/>. Returns the number of deleted keys.
    /// </summary>
    public long DeleteRange(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd)
    {
        if (rangeEnd.IsEmpty)
        {
            return TryDelete(key) ? 1 : 0;
        }

        CountDelete();
        var deleted = 0L;
        using var cursor = State.Index.OpenCursor(key, rangeEnd, Revision);
        while (cursor.MoveNext())
        {
            Invariant.Check(TryTombstone(cursor.Key), $"a key that a walk found is not live");
            deleted++;
        }

        return deleted;
    }

    /// <summary>Deletes one key; false if it is not live.</summary>
    public bool TryDelete(ReadOnlySpan<byte> key)
    {
        CountDelete();
        return TryTombstone(key);
    }

    private void CountDelete()
    {
        _operations++;
        _metrics.Deletes.Increment();
    }

    private void CountRange()
    {
        _operations++;
        _metrics.Ranges.Increment();
    }

    private void CountTransaction()
    {
        if (_operations > 1)
        {
            _metrics.Transactions.Increment();
        }
    }

    private bool TryTombstone(ReadOnlySpan<byte> key)
    {
        var state = State;
        var revision = NextRevision();
        var record = new NewRecord(state.Backend, revision, key, value: [], LeaseId.None);
        if (!state.Index.TryTombstone(key, revision, ref record, out _))
        {
            return false;
        }

        _changes++;
        Watchers?.Append(revision, isTombstone: true, record.Stored);
        _lessor?.Detach(key);
        return true;
    }

    /// <summary>
    /// Returns the stored bytes of a key as this transaction sees it; false if it is not live. Valid until
    /// <see cref="End"/>. Counts as a range.
    /// </summary>
    public bool TryGetStored(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> stored)
    {
        CountRange();
        if (!State.Index.TryGet(key, Revision, out var entry))
        {
            stored = default;
            return false;
        }

        stored = View.ReadChecked(RecordLocator.LocateOne(View, entry.Modified, entry.Checksum));
        return true;
    }

    /// <summary>Checks the record of a key, if it is live.</summary>
    /// <exception cref="CorruptionException">It is damaged.</exception>
    public void CheckRecord(ReadOnlySpan<byte> key)
    {
        if (State.Index.TryGet(key, Revision, out var entry))
        {
            View.ReadChecked(RecordLocator.LocateOne(View, entry.Modified, entry.Checksum));
        }
    }

    /// <summary>
    /// Returns the counters of a key as this transaction sees it, from memory; false if it is not live. Counts as a
    /// range.
    /// </summary>
    public bool TryGetEntry(ReadOnlySpan<byte> key, out IndexEntry entry)
    {
        CountRange();
        return State.Index.TryGet(key, Revision, out entry);
    }

    /// <summary>
    /// Reads a range as this transaction sees it. The caller must release the selection, even after <see cref="End"/>.
    /// </summary>
    public StoreStatus Range(in RangeQuery query, out RangeSelection? selection)
    {
        CountRange();
        return RangeReader.Read(State, _selections, query, Revision, out selection);
    }

    /// <summary>
    /// Returns the status that a range at a revision would have, as upstream checks it before a transaction writes
    /// anything. 0 is valid. A negative revision counts as compacted once there was a compaction.
    /// </summary>
    public StoreStatus CheckRevision(long revision)
    {
        if (revision == 0)
        {
            return StoreStatus.Ok;
        }

        if (revision > Revision)
        {
            return StoreStatus.FutureRevision;
        }

        return revision < State.CompactRevision ? StoreStatus.Compacted : StoreStatus.Ok;
    }

    /// <summary>
    /// Marks the end of all comparisons and checks. Upstream makes them in a separate transaction, and counts it.
    /// </summary>
    public void EndOfChecks()
    {
        CountTransaction();
        _operations = 0;
    }

    /// <summary>Ends the transaction and returns the revision of the answer's header.</summary>
    public long End()
    {
        var state = State;
        var revision = Revision;
        if (_changes > 0)
        {
            Failpoint.Hit("beforeWritebackBuf");
            state.CurrentRevision = revision;
            Failpoint.Hit("afterWritebackBuf");
        }

        CountTransaction();
        _view?.Release();
        _view = null;
        _state = null;
        _section.Dispose();
        return revision;
    }

    internal void Begin(StoreState state)
    {
        Invariant.Check(_state is null, $"a write transaction is already open");
        _section = state.Backend.EnterWrite();
        _state = state;
        _beginRevision = state.CurrentRevision;
        _changes = 0;
        _operations = 0;
    }

    private Revision NextRevision()
    {
        if (TestBuild.IsOn && _changes > 0)
        {
            BetweenChanges?.Invoke();
        }

        return new Revision(_beginRevision + 1, _changes);
    }

    private void UpdateLease(ReadOnlySpan<byte> key, LeaseId lease, bool existed)
    {
        if (_lessor is null)
        {
            return;
        }

        if (!lease.IsNone)
        {
            Invariant.Check(_lessor.Attach(lease, key) == LeaseStatus.Ok, $"lease {lease} of a put is unknown");
        }
        else if (existed)
        {
            _lessor.Detach(key);
        }
    }
}
