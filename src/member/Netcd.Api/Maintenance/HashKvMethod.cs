using System.Runtime.ExceptionServices;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.KeyValues;
using Netcd.Store.Mvcc;

namespace Netcd.Api.Maintenance;

/// <summary>Maintenance.HashKV: returns the hash of all keys at a revision.</summary>
internal sealed class HashKvMethod(ApiContext api)
    : DiskMethod<HashKVRequest>(
        api, Rpc.HashKv, RequestShapes.HashKVRequest, HashKVRequest.Parser)
{
    protected override void Read(HashKVRequest request, CallTicket ticket)
    {
        var began = Api.Time.GetTimestamp();
        try
        {
            var status = Api.Member.Store.HashKeyValues(request.Revision, out var hash, out var current);
            if (status == StoreStatus.CompactionPending)
            {
                _ = AnswerLaterAsync(request.Revision, began, ticket);
                return;
            }

            Answer(new HashResult(status, hash, current), began, ticket);
        }
        catch (CorruptionException damage)
        {
            Report(damage, ticket);
        }
    }

    // The store has reported it. doctor and backups tell damage by this code.
    private void Report(CorruptionException damage, CallTicket ticket) =>
        Finish(ticket, new Status(StatusCode.DataLoss, damage.Message));

    private async Task AnswerLaterAsync(long revision, long began, CallTicket ticket)
    {
        try
        {
            Answer(await Api.Member.Store.HashKeyValuesAsync(revision), began, ticket);
        }
        catch (CorruptionException damage)
        {
            Report(damage, ticket);
        }
        catch (Exception problem)
        {
            Continue(ticket, ExceptionDispatchInfo.Capture(problem).Throw);
        }
    }

    private void Answer(HashResult result, long began, CallTicket ticket)
    {
        var (status, hash, current) = result;
        Api.Metrics.HashRevisionSeconds.ObserveSince(Api.Time, began);
        if (status != StoreStatus.Ok)
        {
            Finish(ticket, ErrorTable.For(RangeAnswer.RefusalOf(status)));
            return;
        }

        Finish(ticket, new HashKVResponse
        {
            Header = Header(current),
            Hash = hash.Hash,
            CompactRevision = hash.CompactRevision,
            HashRevision = hash.Revision,
        });
    }
}
