using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Validation;

/// <summary>
/// Validates KV requests in etcd's order, so that a request with several errors gets the same response
/// (server/etcdserver/api/v3rpc/key.go). Null means that the request is valid.
/// </summary>
internal static class RequestRules
{
    public static Status? Check(in RangeRequestView request)
    {
        if (request.Key.IsEmpty)
        {
            return ErrorTable.EmptyKey;
        }

        var isSortKnown = (uint)request.SortOrder <= (uint)SortOrder.Descend
            && (uint)request.SortTarget <= (uint)SortTarget.Value;
        return isSortKnown ? null : ErrorTable.InvalidSortOption;
    }

    public static Status? Check(in PutRequestView request)
    {
        if (request.Key.IsEmpty)
        {
            return ErrorTable.EmptyKey;
        }

        if (request.IgnoreValue && !request.Value.IsEmpty)
        {
            return ErrorTable.ValueProvided;
        }

        return request.IgnoreLease && request.Lease != LeaseId.None ? ErrorTable.LeaseProvided : null;
    }

    public static Status? Check(in DeleteRangeRequestView request) =>
        request.Key.IsEmpty ? ErrorTable.EmptyKey : null;

    /// <summary>
    /// Validates a transaction with all nested operations, including overlaps of its puts and deletes.
    /// </summary>
    /// <param name="request">The transaction.</param>
    /// <param name="maxTxnOps">Maximum number of operations on one level.</param>
    /// <param name="hasRevision">Whether an operation reads at a revision that the client has chosen.</param>
    public static Status? Check(in TxnRequestView request, int maxTxnOps, out bool hasRevision)
    {
        hasRevision = false;
        return CheckLevel(request, maxTxnOps, depth: 0, ref hasRevision) ?? TxnOverlap.Check(request);
    }

    /// <summary>
    /// Each level may have at most <paramref name="budget"/> operations, and the levels nested in it at most the rest
    /// of the budget. This also limits the depth, but the budget can be configured to any size, so the depth has its
    /// own limit.
    /// </summary>
    private static Status? CheckLevel(in TxnRequestView request, int budget, int depth, ref bool hasRevision)
    {
        var count = Math.Max(request.CompareCount, Math.Max(request.SuccessCount, request.FailureCount));
        if (count > budget || depth > ApiLimits.TxnDepthMax)
        {
            return ErrorTable.TooManyOperations;
        }

        foreach (var message in request.Compares)
        {
            if (CompareView.Parse(message).Key.IsEmpty)
            {
                return ErrorTable.EmptyKey;
            }
        }

        foreach (var message in request.Success)
        {
            if (CheckOperation(message, budget - count, depth, ref hasRevision) is { } status)
            {
                return status;
            }
        }

        foreach (var message in request.Failure)
        {
            if (CheckOperation(message, budget - count, depth, ref hasRevision) is { } status)
            {
                return status;
            }
        }

        return null;
    }

    private static Status? CheckOperation(ReadOnlySpan<byte> message, int budget, int depth, ref bool hasRevision)
    {
        var operation = RequestOpView.Parse(message);
        switch (operation.Kind)
        {
            case RequestOpKind.Range:
                var range = RangeRequestView.Parse(operation.Message);
                hasRevision |= range.Revision != 0;
                return Check(range);
            case RequestOpKind.Put:
                return Check(PutRequestView.Parse(operation.Message));
            case RequestOpKind.DeleteRange:
                return Check(DeleteRangeRequestView.Parse(operation.Message));
            case RequestOpKind.Txn:
                return CheckLevel(TxnRequestView.Parse(operation.Message), budget, depth + 1, ref hasRevision);
            default:
                return ErrorTable.For(Refusal.KeyNotFound);
        }
    }
}
