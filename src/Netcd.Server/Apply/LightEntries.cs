using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Server.Requests;

namespace Netcd.Server.Apply;

/// <summary>
/// Recognizes entries that take only microseconds to apply, whatever the store holds: short requests that name each of
/// their few keys. Nearly all writes of Kubernetes are such entries.
/// </summary>
internal static class LightEntries
{
    private const int EntriesMax = 8;
    private const int BytesMax = 64 * 1024;

    // Comparisons and operations of both branches of a transaction.
    private const int StepsMax = 8;

    internal static bool Are(ReadOnlySpan<Entry> entries)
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
                if (entry.Type != EntryType.Normal || bytes > BytesMax || !IsLight(entry.Data.Span))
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

    private static bool IsLight(ReadOnlySpan<byte> data)
    {
        var request = InternalRequestView.Parse(data);
        return request.Kind switch
        {
            InternalRequestKind.Put or InternalRequestKind.LeaseGrant => true,
            InternalRequestKind.DeleteRange => DeleteRangeRequestView.Parse(request.Message).RangeEnd.IsEmpty,
            InternalRequestKind.Txn => IsLight(TxnRequestView.Parse(request.Message)),
            _ => false,
        };
    }

    private static bool IsLight(TxnRequestView transaction)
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

        return AreLight(transaction.Success) && AreLight(transaction.Failure);
    }

    private static bool AreLight(RepeatedMessages operations)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            var isLight = operation.Kind switch
            {
                RequestOpKind.Put => true,
                RequestOpKind.Range => RangeRequestView.Parse(operation.Message).RangeEnd.IsEmpty,
                RequestOpKind.DeleteRange => DeleteRangeRequestView.Parse(operation.Message).RangeEnd.IsEmpty,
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
