using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Maintenance;

/// <summary>Maintenance.Hash: returns the hash of the whole backend.</summary>
internal sealed class HashMethod(ApiContext api)
    : DiskMethod<HashRequest>(
        api, Rpc.Hash, RequestShapes.HashRequest, HashRequest.Parser)
{
    protected override void Read(HashRequest request, CallTicket ticket)
    {
        var revision = Api.Member.Store.CurrentRevision;
        var began = Api.Time.GetTimestamp();
        var hash = Api.Member.Store.HashBackend();
        Api.Metrics.HashSeconds.ObserveSince(Api.Time, began);
        Finish(ticket, new HashResponse { Header = Header(revision), Hash = hash });
    }
}
