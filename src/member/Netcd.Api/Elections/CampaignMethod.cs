using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Locks;
using Netcd.Api.Wire;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Elections;

/// <summary>
/// Election.Campaign: creates a candidate key with a value for the caller's lease, and waits until it leads. Upstream:
/// server/etcdserver/api/v3election/election.go, client/v3/concurrency/election.go.
/// </summary>
internal sealed class CampaignMethod(ApiContext api, InnerMethods inner)
    : WaitingMethod<CampaignRequest>(
        api, inner, Rpc.Campaign, RequestShapes.CampaignRequest, CampaignRequest.Parser)
{
    public override async Task<IMessage> RunAsync(
        CampaignRequest request, InnerCaller caller, CancellationToken cancellation)
    {
        var line = KeyLine.Of(caller, request.Name);
        var lease = await line.SessionAsync(request.Lease);
        var key = line.KeyOf(lease);
        await line.EnterAsync(key, cancellation);
        var waitsSince = 0L;
        long createRevision;
        TxnResponse entered;
        try
        {
            entered = await caller.TxnAsync(Enter(key, request.Value, lease), cancellation);
            caller.KeepUser();
            var standing = entered.Succeeded ? null : entered.Responses[0].ResponseRange.Kvs[0];
            createRevision = standing?.CreateRevision ?? entered.Header.Revision;
            if (standing is null || (await line.NextOlderAsync(createRevision)).Kvs.Count > 0)
            {
                waitsSince = createRevision;
            }

            // The lease already has a candidate key. It keeps its position, with the new value.
            if (standing is not null && standing.Value != request.Value)
            {
                await new Leadership(caller, key, createRevision, lease).ProclaimAsync(request.Value, cancellation);
            }

            // etcd omits the last look at the own key, so that a candidate without one leads beside the next.
            _ = await line.UntilOldestAsync(key, createRevision, cancellation)
                ?? throw new InnerCallException(ErrorTable.ElectionNotLeader);
        }
        catch
        {
            await line.LeaveAsync(key, waitsSince);
            throw;
        }

        await line.WinAsync(key, createRevision);
        return new CampaignResponse
        {
            Header = entered.Header,
            Leader = new LeaderKey { Name = request.Name, Key = key, Rev = createRevision, Lease = lease },
        };
    }

    private static TxnRequest Enter(ByteString key, ByteString value, long lease) => new()
    {
        Compare = { KeyCompare.CreatedAt(key, 0) },
        Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } } },
        Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
    };
}
