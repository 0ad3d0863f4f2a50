using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using static Netcd.Proto.EtcdServer.Compare.Types;
using static Netcd.Proto.EtcdServer.RangeRequest.Types;

namespace Netcd.Simulation.Model;

/// <summary>
/// Carries out one Range, Put, DeleteRange or Txn on the state at a revision. Only the newest revision may be written
/// to. Source: server/etcdserver/txn/txn.go.
/// </summary>
internal sealed class KeyEvaluator(ModelKeys keys, ModelLeases leases, long revision, long compactRevision)
{
    private readonly long _start = revision;
    private long _revision = revision;
    private List<TiedOrder>? _ties;

    public static KeyValue Shown(RangeRequest request, KeyValue record) =>
        request.KeysOnly ? new KeyValue(record) { Value = ByteString.Empty } : record;

    public ModelAnswer Run(IMessage request)
    {
        var refusal = request switch
        {
            RangeRequest range => Check(range),
            PutRequest put => put.Lease != 0 && leases.Live(put.Lease) is null ? ModelErrors.LeaseNotFound : Check(put),
            TxnRequest txn => Check(txn, checksPuts: true) ?? Check(txn, checksPuts: false),
            _ => null,
        };
        if (refusal is not null)
        {
            return new ModelAnswer(refusal);
        }

        IMessage response = request switch
        {
            RangeRequest range => Range(range),
            PutRequest put => Put(put),
            DeleteRangeRequest delete => Delete(delete),
            _ => Txn((TxnRequest)request),
        };
        keys.EndWrite();
        return new ModelAnswer(Status.OK, response, _ties);
    }

    /// <summary>The operations of a transaction that would run, with those of nested ones. Writes nothing.</summary>
    public IEnumerable<RequestOp> Planned(TxnRequest txn) =>
        (Succeeds(txn) ? txn.Success : txn.Failure).SelectMany(one => one.RequestTxn is { } inner ? Planned(inner) : [one]);

    private static bool Holds(Compare compare, KeyValue record)
    {
        var order = compare.Target switch
        {
            CompareTarget.Version => record.Version.CompareTo(compare.Version),
            CompareTarget.Create => record.CreateRevision.CompareTo(compare.CreateRevision),
            CompareTarget.Mod => record.ModRevision.CompareTo(compare.ModRevision),
            CompareTarget.Lease => record.Lease.CompareTo(compare.Lease),
            _ => ModelRange.Order(record.Value, compare.Value),
        };
        return compare.Result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.NotEqual => order != 0,
            CompareResult.Greater => order > 0,
            _ => order < 0,
        };
    }

    private static bool IsWithin(long value, long least, long most) => (least == 0 || value >= least) && (most == 0 || value <= most);

    // Comparisons see the state before the transaction, also nested ones.
    private bool Succeeds(TxnRequest txn)
    {
        foreach (var compare in txn.Compare)
        {
            var records = keys.Read(new ModelRange(compare.Key, compare.RangeEnd), _start);
            if (records.Count == 0
                    ? compare.Target == CompareTarget.Value || !Holds(compare, new KeyValue())
                    : !records.TrueForAll(record => Holds(compare, record)))
            {
                return false;
            }
        }

        return true;
    }

    private Status? Check(RangeRequest range) =>
        range.Revision > _start ? ModelErrors.Future : range.Revision > 0 && range.Revision < compactRevision ? ModelErrors.Compacted : null;

    private Status? Check(PutRequest put) =>
        (put.IgnoreValue || put.IgnoreLease) && keys.Get(put.Key, _start) is null ? ModelErrors.KeyNotFound
        : put.Lease != 0 && leases.Live(put.Lease) is null ? ModelErrors.LeaseNotFound
        : null;

    // etcd 3.5 checks all puts before all ranges.
    private Status? Check(TxnRequest txn, bool checksPuts)
    {
        foreach (var operation in Succeeds(txn) ? txn.Success : txn.Failure)
        {
            var refusal = operation.RequestTxn is { } inner ? Check(inner, checksPuts)
                : checksPuts && operation.RequestPut is { } put ? Check(put)
                : !checksPuts && operation.RequestRange is { } range ? Check(range)
                : null;
            if (refusal is not null)
            {
                return refusal;
            }
        }

        return null;
    }

    private TxnResponse Txn(TxnRequest txn)
    {
        var response = new TxnResponse { Succeeded = Succeeds(txn) };
        foreach (var operation in response.Succeeded ? txn.Success : txn.Failure)
        {
            var result = new ResponseOp();
            var header = new ResponseHeader();
            if (operation.RequestRange is { } range)
            {
                (result.ResponseRange = Range(range)).Header = header;
            }
            else if (operation.RequestPut is { } put)
            {
                (result.ResponsePut = Put(put)).Header = header;
            }
            else if (operation.RequestDeleteRange is { } delete)
            {
                (result.ResponseDeleteRange = Delete(delete)).Header = header;
            }
            else
            {
                (result.ResponseTxn = Txn(operation.RequestTxn)).Header = new ResponseHeader();
            }

            header.Revision = _revision;
            response.Responses.Add(result);
        }

        return response;
    }

    private PutResponse Put(PutRequest put)
    {
        var before = keys.Get(put.Key, _revision);
        keys.Put(
            put.Key,
            put.IgnoreValue && before is not null ? before.Value : put.Value,
            put.IgnoreLease && before is not null ? before.Lease : put.Lease);
        _revision = keys.Revision;
        return new PutResponse { PrevKv = put.PrevKv ? before : null };
    }

    private DeleteRangeResponse Delete(DeleteRangeRequest delete)
    {
        var records = keys.Read(new ModelRange(delete.Key, delete.RangeEnd), _revision);
        records.ForEach(record => keys.Delete(record.Key));
        _revision = keys.Revision;
        return new DeleteRangeResponse { Deleted = records.Count, PrevKvs = { delete.PrevKv ? records : [] } };
    }

    private RangeResponse Range(RangeRequest range)
    {
        var records = keys.Read(new ModelRange(range.Key, range.RangeEnd), range.Revision > 0 ? range.Revision : _revision);
        var response = new RangeResponse { Count = records.Count };
        if (range.CountOnly)
        {
            return response;
        }

        if ((range.MinModRevision | range.MaxModRevision | range.MinCreateRevision | range.MaxCreateRevision) != 0)
        {
            records.RemoveAll(record => !IsWithin(record.ModRevision, range.MinModRevision, range.MaxModRevision)
                || !IsWithin(record.CreateRevision, range.MinCreateRevision, range.MaxCreateRevision));
        }
        else if (range.SortOrder == SortOrder.None && range.Limit > 0 && records.Count > range.Limit + 1)
        {
            // Without an order, etcd reads one key more than the limit, and sorts only those.
            records = records[..((int)range.Limit + 1)];
        }

        if (range.SortTarget != SortTarget.Key)
        {
            records.Sort((left, right) => TiedOrder.Order(range.SortTarget, left, right));
            (_ties ??= []).Add(new TiedOrder(range, response, records));
        }

        if (range.SortOrder == SortOrder.Descend)
        {
            records.Reverse();
        }

        response.More = range.Limit > 0 && records.Count > range.Limit;
        for (var i = 0; i < (response.More ? range.Limit : records.Count); i++)
        {
            response.Kvs.Add(Shown(range, records[i]));
        }

        return response;
    }
}
