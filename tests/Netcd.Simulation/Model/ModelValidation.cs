using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>What etcd sees in a request without looking at the store. Source: server/etcdserver/api/v3rpc/key.go.</summary>
internal static class ModelValidation
{
    /// <summary>The error of an invalid request; null for a valid one.</summary>
    public static Status? Check(IMessage request) => request switch
    {
        RangeRequest { Key.IsEmpty: true } or PutRequest { Key.IsEmpty: true } or DeleteRangeRequest { Key.IsEmpty: true } =>
            ModelErrors.EmptyKey,
        PutRequest { IgnoreValue: true, Value.IsEmpty: false } => ModelErrors.ValueProvided,
        PutRequest { IgnoreLease: true, Lease: not 0 } => ModelErrors.LeaseProvided,
        TxnRequest txn when Overlaps(txn.Success, [], []) || Overlaps(txn.Failure, [], []) => ModelErrors.DuplicateKey,
        _ => null,
    };

    /// <summary>Whether a transaction stays out of the log.</summary>
    public static bool IsReadOnly(TxnRequest txn) => Both(txn).All(static operation => operation.RequestRange is not null);

    /// <summary>Whether the alarm NOSPACE refuses a request.</summary>
    public static bool NeedsSpace(IMessage? request) => request is PutRequest or LeaseGrantRequest
        || (request is TxnRequest txn && Both(txn).Any(static one => one.RequestPut is not null || NeedsSpace(one.RequestTxn)));

    /// <summary>The bytes that a request counts against the quota. Source: server/storage/quota.go.</summary>
    public static long CostOf(IMessage? request) => request switch
    {
        PutRequest put => 256 + put.Key.Length + put.Value.Length,
        TxnRequest txn => Math.Max(txn.Success.Sum(CostOf), txn.Failure.Sum(CostOf)),
        RequestOp operation => CostOf(operation.RequestPut) + CostOf(operation.RequestTxn),
        LeaseGrantRequest => 64,
        _ => 0,
    };

    public static bool Exceeds(IMessage request, long freeBytes) => NeedsSpace(request) && CostOf(request) >= freeBytes;

    public static IEnumerable<RequestOp> Both(TxnRequest txn) => txn.Success.Concat(txn.Failure);

    // Collects the puts and deletions of a branch. etcd overlooks deletions up to the end of the key space.
    private static bool Overlaps(IList<RequestOp> branch, List<ByteString> puts, List<ModelRange> deletions)
    {
        foreach (var operation in branch)
        {
            if (operation.RequestDeleteRange is { RangeEnd.Span: not [0] } delete)
            {
                deletions.Add(new ModelRange(delete.Key, delete.RangeEnd));
            }
        }

        foreach (var operation in branch)
        {
            if (operation.RequestTxn is { } inner)
            {
                List<ByteString> thenPuts = [], elsePuts = [];
                List<ModelRange> thenDeletions = [], elseDeletions = [];
                if (Overlaps(inner.Success, thenPuts, thenDeletions) || Overlaps(inner.Failure, elsePuts, elseDeletions)
                    || !thenPuts.Union(elsePuts).All(TryAdd))
                {
                    return true;
                }

                deletions.AddRange([.. thenDeletions, .. elseDeletions]);
            }
        }

        return branch.Any(operation => operation.RequestPut is { } put && !TryAdd(put.Key));

        bool TryAdd(ByteString key)
        {
            var isFree = !puts.Contains(key) && !deletions.Exists(span => span.Contains(key));
            puts.Add(key);
            return isFree;
        }
    }
}
