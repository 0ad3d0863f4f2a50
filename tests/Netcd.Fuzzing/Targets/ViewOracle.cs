using Google.Protobuf;
using Netcd.Api.Requests;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.Requests;
using static Netcd.Fuzzing.FuzzTarget;

namespace Netcd.Fuzzing.Targets;

/// <summary>Compares the request views with what Google.Protobuf has read from the same canonical bytes.</summary>
internal static class ViewOracle
{
    public static void Compare(IMessage expected, ReadOnlySpan<byte> bytes)
    {
        switch (expected)
        {
            case RangeRequest range:
                Compare(range, RangeRequestView.Parse(bytes));
                break;
            case PutRequest put:
                var putView = PutRequestView.Parse(bytes);
                Expect(Same(put.Key, putView.Key) && Same(put.Value, putView.Value) && put.Lease == putView.Lease.Value);
                Expect((put.PrevKv, put.IgnoreValue, put.IgnoreLease)
                    == (putView.PreviousWanted, putView.IgnoreValue, putView.IgnoreLease));
                break;
            case DeleteRangeRequest delete:
                var deleteView = DeleteRangeRequestView.Parse(bytes);
                Expect(Same(delete.Key, deleteView.Key) && Same(delete.RangeEnd, deleteView.RangeEnd));
                Expect(delete.PrevKv == deleteView.PreviousWanted);
                break;
            case TxnRequest txn:
                var txnView = TxnRequestView.Parse(bytes);
                Compare(txn.Compare, txnView.Compares, txnView.CompareCount);
                Compare(txn.Success, txnView.Success, txnView.SuccessCount);
                Compare(txn.Failure, txnView.Failure, txnView.FailureCount);
                break;
            case Compare compare:
                Compare(compare, CompareView.Parse(bytes));
                break;
            case RequestOp operation:
                var operationView = RequestOpView.Parse(bytes);
                Expect((int)operation.RequestCase == (int)operationView.Kind);
                if ((operation.RequestRange ?? operation.RequestPut ?? operation.RequestDeleteRange
                    ?? (IMessage?)operation.RequestTxn) is { } inner)
                {
                    Compare(inner, operationView.Message);
                }

                break;
            case WatchRequest watch:
                Compare(watch, WatchRequestView.Parse(bytes));
                break;
            case LeaseGrantRequest grant:
                var grantView = LeaseGrantRequestView.Parse(bytes);
                Expect((grant.TTL, grant.ID) == (grantView.TtlSeconds, grantView.Id.Value));
                break;
            case LeaseTimeToLiveRequest times:
                Expect(times.ID == LeaseIdRequest.Parse(bytes).Value);
                break;
            case CompactionRequest compaction:
                var compactionView = CompactionRequestView.Parse(bytes);
                Expect((compaction.Revision, compaction.Physical) == (compactionView.Revision, compactionView.IsPhysical));
                break;
            case AlarmRequest alarm:
                var alarmView = AlarmRequestView.Parse(bytes);
                Expect(((int)alarm.Action, alarm.MemberID, (int)alarm.Alarm)
                    == ((int)alarmView.Action, alarmView.Member.Value, (int)alarmView.Alarm));
                break;
        }
    }

    private static void Compare(IReadOnlyList<IMessage> expected, RepeatedMessages items, int count)
    {
        var index = 0;
        foreach (var item in items)
        {
            Compare(expected[index++], item);
        }

        Expect(index == expected.Count && count == expected.Count);
    }

    private static void Compare(RangeRequest range, RangeRequestView view)
    {
        Expect(Same(range.Key, view.Key) && Same(range.RangeEnd, view.RangeEnd));
        Expect((range.Limit, range.Revision, (int)range.SortOrder, (int)range.SortTarget)
            == (view.Limit, view.Revision, (int)view.SortOrder, (int)view.SortTarget));
        Expect((range.Serializable, range.KeysOnly, range.CountOnly) == (view.IsSerializable, view.KeysOnly, view.CountOnly));
        Expect((range.MinModRevision, range.MaxModRevision, range.MinCreateRevision, range.MaxCreateRevision)
            == (view.MinModRevision, view.MaxModRevision, view.MinCreateRevision, view.MaxCreateRevision));
    }

    private static void Compare(Compare compare, CompareView view)
    {
        Expect(Same(compare.Key, view.Key) && Same(compare.RangeEnd, view.RangeEnd) && Same(compare.Value, view.Value));
        Expect(((int)compare.Result, (int)compare.Target) == ((int)view.Result, (int)view.Target));
        Expect(view.Number == (int)compare.Target switch
        {
            0 => compare.Version,
            1 => compare.CreateRevision,
            2 => compare.ModRevision,
            4 => compare.Lease,
            _ => 0,
        });
    }

    private static void Compare(WatchRequest watch, WatchRequestView request)
    {
        Expect((int)watch.RequestUnionCase == (int)request.Kind);
        if (watch.CancelRequest is { } cancel)
        {
            Expect(cancel.WatchId == WatchRequestView.ParseCancel(request.Message));
        }
        else if (watch.CreateRequest is { } create)
        {
            var view = WatchCreateView.Parse(request.Message);
            Expect(Same(create.Key, view.Key) && Same(create.RangeEnd, view.RangeEnd));
            Expect((create.StartRevision, create.WatchId, create.ProgressNotify, create.PrevKv, create.Fragment)
                == (view.StartRevision, view.WatchId, view.ProgressNotify, view.PreviousWanted, view.Fragment));
            Expect(view.NoPut == create.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput));
            Expect(view.NoDelete == create.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete));
        }
    }

    private static bool Same(ByteString expected, ReadOnlySpan<byte> actual) => actual.SequenceEqual(expected.Span);
}
