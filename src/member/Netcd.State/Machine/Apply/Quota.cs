using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// Determines how much space requests need in the backend, and whether the quota allows it. Source: etcd's
/// server/storage/quota.go. Thread safe.
/// </summary>
public sealed class Quota
{
    private const long KeyValueOverheadBytes = 256;
    private const long LeaseBytes = 64;

    // A request has at most one put more than it has bytes.
    private const long CostOfByteMax = KeyValueOverheadBytes + 1;

    private readonly MvccStore _store;
    private readonly long _bytes;

    internal Quota(MvccStore store, long bytes)
    {
        _store = store;
        _bytes = bytes;
    }

    /// <summary>The quota in bytes; negative if there is none.</summary>
    public long LimitBytes => _bytes;

    /// <summary>
    /// Whether the quota allows a request. Commits are lazy, so it counts the file, and the changes in memory for which
    /// the file has no free pages.
    /// </summary>
    public bool Allows(InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        if (_bytes < 0)
        {
            return true;
        }

        // Far from the quota, the request need not be read.
        var backend = _store.Backend;
        var free = _bytes - Math.Max(backend.SizeBytes, backend.SizeInUseBytes + backend.DirtyBytes);
        return (message.Length + 1L) * CostOfByteMax < free || CostOf(kind, message) < Math.Max(free, 1);
    }

    /// <summary>Returns the cost of a request by its kind; 0 for those that do not make the store grow.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="message">The request.</param>
    /// <param name="countsNested">Whether puts in nested transactions count, which is so since etcd 3.5.33.</param>
    public static long CostOf(
        InternalRequestKind kind, ReadOnlySpan<byte> message, bool countsNested = true) => kind switch
        {
            InternalRequestKind.Put => CostOfPut(PutRequestView.Parse(message)),
            InternalRequestKind.Txn => CostOfTxn(TxnRequestView.Parse(message), countsNested),
            InternalRequestKind.LeaseGrant => LeaseBytes,
            _ => 0,
        };

    private static long CostOfPut(in PutRequestView put) => KeyValueOverheadBytes + put.Key.Length + put.Value.Length;

    // Either branch may run, so the more expensive one counts.
    private static long CostOfTxn(in TxnRequestView txn, bool countsNested) =>
        Math.Max(CostOf(txn.Success, countsNested), CostOf(txn.Failure, countsNested));

    private static long CostOf(RepeatedMessages operations, bool countsNested)
    {
        var cost = 0L;
        foreach (var item in operations)
        {
            var operation = RequestOpView.Parse(item);
            cost += operation.Kind switch
            {
                RequestOpKind.Put => CostOfPut(PutRequestView.Parse(operation.Message)),
                RequestOpKind.Txn when countsNested => CostOfTxn(TxnRequestView.Parse(operation.Message), true),
                _ => 0,
            };
        }

        return cost;
    }
}
