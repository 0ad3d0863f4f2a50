using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.State.Machine.Requests;

namespace Netcd.Offline.Salvaging;

/// <summary>Takes the requests of log entries apart, without applying them.</summary>
internal static class LoggedWrites
{
    internal delegate void PutVisitor(in PutRequestView put, bool isConditional);

    /// <summary>Returns a request of no kind for an entry that has none.</summary>
    internal static InternalRequestView RequestOf(in Entry entry)
    {
        try
        {
            return entry.Type == EntryType.Normal ? InternalRequestView.Parse(entry.Data.Span) : default;
        }
        catch (ProtoException)
        {
            // A request of the version 2 API.
            return default;
        }
    }

    internal static bool MayChangeKeys(in Entry entry) => RequestOf(entry).Kind
        is InternalRequestKind.Put or InternalRequestKind.DeleteRange or InternalRequestKind.Txn
        or InternalRequestKind.LeaseRevoke;

    /// <summary>
    /// Whether an entry depends on nothing but revisions that its client has read. Others, such as a put unless the key
    /// exists, are sent again and again although they fail.
    /// </summary>
    internal static bool IsUpdate(in Entry entry)
    {
        var request = RequestOf(entry);
        var txn = TxnRequestView.Parse(request.Kind == InternalRequestKind.Txn ? request.Message : []);
        foreach (var part in txn.Compares)
        {
            if (CompareView.Parse(part) is not { Target: CompareTarget.Mod, Result: CompareResult.Equal, Number: > 0 })
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Passes on every put of an entry, from both branches of each transaction.</summary>
    internal static void VisitPuts(in Entry entry, PutVisitor visit)
    {
        var request = RequestOf(entry);
        if (request.Kind == InternalRequestKind.Put)
        {
            visit(PutRequestView.Parse(request.Message), isConditional: false);
        }
        else if (request.Kind == InternalRequestKind.Txn)
        {
            VisitPuts(TxnRequestView.Parse(request.Message), visit);
        }
    }

    private static void VisitPuts(in TxnRequestView txn, PutVisitor visit)
    {
        foreach (var succeeded in (ReadOnlySpan<bool>)[true, false])
        {
            foreach (var message in txn.Branch(succeeded))
            {
                var operation = RequestOpView.Parse(message);
                if (operation.Kind == RequestOpKind.Put)
                {
                    visit(PutRequestView.Parse(operation.Message), isConditional: true);
                }
                else if (operation.Kind == RequestOpKind.Txn)
                {
                    VisitPuts(TxnRequestView.Parse(operation.Message), visit);
                }
            }
        }
    }
}
