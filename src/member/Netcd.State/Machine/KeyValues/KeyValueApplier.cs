using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.State.Machine.Requests;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;

namespace Netcd.State.Machine.KeyValues;

/// <summary>
/// Applies Put, DeleteRange and Txn to the store and encodes the answer's body (see <c>ApplyAnswer</c>). Used by
/// the applier's thread. The caller checks quota, alarms and permissions; the request was validated before it was
/// proposed. Upstream: server/etcdserver/txn/txn.go.
/// </summary>
public sealed class KeyValueApplier(MvccStore store, Lessor lessor)
{
    // How often compactions may overtake a read-only transaction before it is refused.
    private const int ReadAttemptsMax = 16;

    private readonly List<bool> _path = [];

    // Created once, because the store's write transaction is always the same object.
    private WriteView? _view;
    private int _position;

    // The damage in a record that only the answer needs. The request is carried out all the same, so that no reader
    // sees half of it.
    private CorruptionException? _damage;

    /// <summary>Records how long transactions take that may be slow; null if that is not needed.</summary>
    internal ITxnSteps? Times { get; init; }

    /// <summary>Gets the keys that change; null if that is not needed.</summary>
    internal WrittenKeys? Written { get; init; }

    private Refusal Outcome => _damage switch
    {
        null => Refusal.None,
        _ when store.Survives(_damage) => Refusal.DamagedAnswer,
        _ => throw new CorruptionException(_damage.Place, _damage.Problem, _damage),
    };

    /// <summary>
    /// Sets a key. After <see cref="Refusal.None"/> the body contains prev_kv, if it was requested and there was one,
    /// and <paramref name="revision"/> is the revision of the put.
    /// </summary>
    public Refusal Put(in PutRequestView request, BodyWriter body, out long revision)
    {
        revision = 0;
        if (!request.Lease.IsNone && !lessor.Contains(request.Lease))
        {
            return Refusal.LeaseNotFound;
        }

        var transaction = store.BeginWrite();
        try
        {
            _damage = null;
            return TryPut(transaction, request, body, isChecked: false) ? Outcome : Refusal.KeyNotFound;
        }
        finally
        {
            revision = transaction.End();
        }
    }

    /// <summary>Deletes a range. The body contains deleted, and prev_kvs if they were requested.</summary>
    public Refusal DeleteRange(in DeleteRangeRequestView request, BodyWriter body, out long revision)
    {
        var transaction = store.BeginWrite();
        try
        {
            _damage = null;
            DeleteRange(transaction, request, body, isNested: false);
            return Outcome;
        }
        finally
        {
            revision = transaction.End();
        }
    }

    /// <summary>Decides, checks and runs a transaction. If it is refused, nothing was written.</summary>
    public Refusal Txn(in TxnRequestView request, BodyWriter body, out long revision)
    {
        var transaction = store.BeginWrite();
        try
        {
            var view = _view ??= new WriteView(transaction);
            _path.Clear();
            (_position, _damage) = (0, null);
            Times?.Begin(request, _path);
            TxnPlan.Decide(view, request, _path);
            Times?.Mark();
            var refusal = TxnPlan.Check(view, lessor, request, _path);
            Times?.Mark();
            transaction.EndOfChecks();
            if (refusal == Refusal.None)
            {
                Run(transaction, view, request, body);
                return Outcome;
            }

            return refusal;
        }
        finally
        {
            revision = transaction.End();
        }
    }

    /// <summary>
    /// Runs a transaction that only has ranges, on any thread. The body is that of a TxnResponse at
    /// <paramref name="revision"/>. It starts again if a compaction overtakes it, but not for ever.
    /// </summary>
    public static Refusal ReadOnlyTxn(
        MvccStore store, Lessor lessor, in TxnRequestView request, BodyWriter body, out long revision)
    {
        for (var attempts = 1; ; attempts++)
        {
            var view = new StoreView(store);
            revision = view.Revision;
            try
            {
                var path = new List<bool>(1);
                TxnPlan.Decide(view, request, path);
                var refusal = TxnPlan.Check(view, lessor, request, path);
                if (refusal == Refusal.None)
                {
                    body.Bool(2, path[0]);
                    foreach (var message in request.Branch(path[0]))
                    {
                        var operation = RequestOpView.Parse(message);
                        Invariant.Check(operation.Kind == RequestOpKind.Range);
                        Range(view, RangeRequestView.Parse(operation.Message), body);
                    }
                }

                if (view.Ranges > 1)
                {
                    store.Metrics.Transactions.Increment();
                }

                return refusal;
            }
            catch (CompactedMeanwhileException)
            {
                body.Clear();
                if (attempts == ReadAttemptsMax)
                {
                    return Refusal.Compacted;
                }
            }
        }
    }

    /// <summary>
    /// Sets a key. If a value or lease is to be kept but there is no key, returns false and writes nothing.
    /// </summary>
    private bool TryPut(
        WriteTransaction transaction, in PutRequestView request, BodyWriter body, bool isChecked)
    {
        var value = request.Value;
        var lease = request.Lease;
        var keeps = request.IgnoreValue || request.IgnoreLease;
        if (keeps || request.PreviousWanted)
        {
            if (TryGetStored(transaction, request.Key, isNeeded: keeps, out var stored))
            {
                if (request.PreviousWanted)
                {
                    WritePrevious(transaction, request.Key, stored, body);
                }

                var previous = StoredKeyValue.Parse(stored);
                value = request.IgnoreValue ? previous.Value : value;

                // A database may refer to a lease that no longer exists. Go etcd crashes if it has to keep such a
                // lease.
                lease = !request.IgnoreLease ? lease : lessor.Contains(previous.Lease) ? previous.Lease : LeaseId.None;
            }
            else if (keeps && !isChecked)
            {
                return false;
            }
        }

        transaction.Put(request.Key, value, lease);
        Written?.AddPut(request.Key, lease);
        return true;
    }

    private bool TryGetStored(
        WriteTransaction transaction, ReadOnlySpan<byte> key, bool isNeeded, out ReadOnlySpan<byte> stored)
    {
        try
        {
            return transaction.TryGetStored(key, out stored);
        }
        catch (CorruptionException damage) when (!isNeeded)
        {
            _damage = damage;
            stored = default;
            return false;
        }
    }

    private static void WritePrevious(
        WriteTransaction transaction, ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored, BodyWriter body)
    {
        if (!body.IsFull)
        {
            body.Delimited(2, stored);
        }
        else if (!body.IsTooLong)
        {
            // The prev_kv of a PutResponse has the field number of a RangeResponse's records.
            var status = transaction.Range(new RangeQuery { Key = key }, out var previous);
            Invariant.Check(status == StoreStatus.Ok && previous is not null);
            body.Records(previous);
        }
    }

    private void DeleteRange(
        WriteTransaction transaction, in DeleteRangeRequestView request, BodyWriter body, bool isNested)
    {
        RangeSelection? previous = null;
        if (request.PreviousWanted && !body.IsTooLong)
        {
            var query = new RangeQuery { Key = request.Key, RangeEnd = request.RangeEnd };
            try
            {
                var status = transaction.Range(query, out previous);
                Invariant.Check(status == StoreStatus.Ok && previous is not null);
            }
            catch (CorruptionException damage)
            {
                _damage = damage;
            }
        }

        // The selection holds a view, so it can still read the records that the deletion hides.
        var deleted = transaction.DeleteRange(request.Key, request.RangeEnd);
        Written?.AddDeletion(request.Key, request.RangeEnd, deleted);
        if (isNested)
        {
            RevisionHeader(transaction.Revision, body);
        }

        body.Int64(2, deleted);
        try
        {
            if (previous is not null)
            {
                previous.BecomePrevious();
                body.Records(previous);
            }
        }
        catch (CorruptionException damage)
        {
            _damage = damage;
        }
    }

    /// <summary>Writes a ResponseOp (field 3 of a TxnResponse) with a RangeResponse.</summary>
    private static void Range(IKeyValueView view, in RangeRequestView request, BodyWriter body)
    {
        if (body.IsTooLong)
        {
            return;
        }

        var status = view.Range(RangeAnswer.Query(request), out var selection);
        if (status != StoreStatus.Ok || selection is null)
        {
            throw new CompactedMeanwhileException();
        }

        body.CountRange(selection.KvCount);
        var size = RangeAnswer.NestedSize(selection, view.Revision);
        body.DelimitedHeader(3, ProtoSize.Delimited(1, size));
        body.DelimitedHeader(1, size);
        RangeAnswer.WriteNested(body, selection, view.Revision);
    }

    private static void RevisionHeader(long revision, BodyWriter body)
    {
        body.DelimitedHeader(1, ProtoSize.Int64(3, revision));
        body.Int64(3, revision);
    }

    /// <summary>Writes the fields of a TxnResponse after its header.</summary>
    private void Run(WriteTransaction transaction, WriteView view, in TxnRequestView txn, BodyWriter body)
    {
        var succeeded = _path[_position++];
        body.Bool(2, succeeded);
        foreach (var message in txn.Branch(succeeded))
        {
            var operation = RequestOpView.Parse(message);
            if (NestedRead.TryUnwrap(ref operation))
            {
                _position++;
            }

            if (operation.Kind == RequestOpKind.Range)
            {
                try
                {
                    Range(view, RangeRequestView.Parse(operation.Message), body);
                }
                catch (CorruptionException damage)
                {
                    _damage = damage;
                }

                Times?.Mark();
                continue;
            }

            var response = body.Begin(3);
            if (operation.Kind != RequestOpKind.None)
            {
                RunWrite(transaction, view, operation, body);
            }

            body.End(response);
            if (operation.Kind is RequestOpKind.Put or RequestOpKind.DeleteRange)
            {
                Times?.Mark();
            }
        }
    }

    private void RunWrite(WriteTransaction transaction, WriteView view, in RequestOpView operation, BodyWriter body)
    {
        var inner = body.Begin((int)operation.Kind);
        switch (operation.Kind)
        {
            case RequestOpKind.Put:
                RevisionHeader(transaction.Changes > 0 ? transaction.Revision : transaction.Revision + 1, body);
                TryPut(transaction, PutRequestView.Parse(operation.Message), body, isChecked: true);
                break;
            case RequestOpKind.DeleteRange:
                DeleteRange(transaction, DeleteRangeRequestView.Parse(operation.Message), body, isNested: true);
                break;
            case RequestOpKind.Txn:
                // The header of a nested transaction is present, but empty.
                body.DelimitedHeader(1, 0);
                Run(transaction, view, TxnRequestView.Parse(operation.Message), body);
                break;
        }

        body.End(inner);
    }
}
