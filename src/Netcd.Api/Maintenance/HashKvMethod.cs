using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.KeyValues;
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
        var status = Api.Member.Store.HashKeyValues(request.Revision, out var hash, out var current);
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
