using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;

namespace Netcd.State.Machine.KeyValues;

/// <summary>A view of an open write transaction.</summary>
public sealed class WriteView(WriteTransaction transaction) : IKeyValueView
{
    public long Revision => transaction.Revision;

    public StoreStatus Range(in RangeQuery query, out RangeSelection? selection) =>
        transaction.Range(query, out selection);

    public bool TryGetEntry(ReadOnlySpan<byte> key, out IndexEntry entry) => transaction.TryGetEntry(key, out entry);

    public void CheckRecord(ReadOnlySpan<byte> key) => transaction.CheckRecord(key);

    public StoreStatus CheckRevision(long revision) => transaction.CheckRevision(revision);
}
