using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Requests;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// Recognizes entries that take only microseconds to apply, whatever the store holds: short requests that name each of
/// their few keys and copy no old value. Nearly all writes of Kubernetes are such entries.
/// </summary>
public static class LightEntries
{
    private const int EntriesMax = 8;
    private const int BytesMax = 64 * 1024;

    // Comparisons and operations of both branches of a transaction.
    private const int StepsMax = 8;

    /// <param name="entries">The batch.</param>
    /// <param name="checksLeases">Whether auth is on, so that a put may have to look at all keys of its lease.</param>
    public static bool Are(ReadOnlySpan<Entry> entries, bool checksLeases)
    {
        if (entries.Length > EntriesMax)
        {
            return false;
        }

        var bytes = 0L;
        try
        {
            foreach (ref readonly var entry in entries)
            {
                bytes += entry.Data.Length;
                if (entry.Type != EntryType.Normal || bytes > BytesMax || !IsLight(entry.Data.Span, checksLeases))
                {
                    return false;
                }
            }

            return true;
        }
        catch (ProtoException)
        {
            // A request of version 2, or damage. The applier tells them apart.
            return false;
        }
    }

    private static bool IsLight(ReadOnlySpan<byte> data, bool checksLeases)
    {
        var request = InternalRequestView.Parse(data);
        return request.Kind switch
        {
            InternalRequestKind.LeaseGrant => true,
            InternalRequestKind.Put => IsLight(PutRequestView.Parse(request.Message), checksLeases),
            InternalRequestKind.DeleteRange => IsLight(DeleteRangeRequestView.Parse(request.Message)),
            InternalRequestKind.Txn => IsLight(TxnRequestView.Parse(request.Message), checksLeases),
            _ => false,
        };
    }

    private static bool IsLight(in PutRequestView put, bool checksLeases) =>
        !put.IgnoreValue && !put.PreviousWanted && (!checksLeases || put.Lease.IsNone);

    private static bool IsLight(in DeleteRangeRequestView delete) => delete.RangeEnd.IsEmpty && !delete.PreviousWanted;

    public static bool IsLight(TxnRequestView transaction, bool checksLeases)
    {
        if (transaction.CompareCount + transaction.SuccessCount + transaction.FailureCount > StepsMax)
        {
            return false;
        }

        foreach (var compare in transaction.Compares)
        {
            if (!CompareView.Parse(compare).RangeEnd.IsEmpty)
            {
                return false;
            }
        }

        return AreLight(transaction.Success, checksLeases) && AreLight(transaction.Failure, checksLeases);
    }

    private static bool AreLight(RepeatedMessages operations, bool checksLeases)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            var isLight = operation.Kind switch
            {
                RequestOpKind.Put => IsLight(PutRequestView.Parse(operation.Message), checksLeases),

                // A long value is not copied, but read while the answer is sent.
                RequestOpKind.Range => RangeRequestView.Parse(operation.Message).RangeEnd.IsEmpty,
                RequestOpKind.DeleteRange => IsLight(DeleteRangeRequestView.Parse(operation.Message)),
                _ => false,
            };
            if (!isLight)
            {
                return false;
            }
        }

        return true;
    }
}
