using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.State.Machine.KeyValues;

/// <summary>The store as a transaction sees it: one revision, and the transaction's own writes, if any.</summary>
public interface IKeyValueView
{
    /// <summary>The revision for the answer's header.</summary>
    long Revision { get; }

    StoreStatus Range(in RangeQuery query, out RangeSelection? selection);

    /// <summary>The counters of a live key; false if it is not live.</summary>
    bool TryGetEntry(ReadOnlySpan<byte> key, out IndexEntry entry);

    /// <summary>Throws if the record of a key is damaged, so that a write does not find that out halfway.</summary>
    void CheckRecord(ReadOnlySpan<byte> key);

    /// <summary>Returns the status that a range at this revision would have; 0 is always valid.</summary>
    StoreStatus CheckRevision(long revision);
}
