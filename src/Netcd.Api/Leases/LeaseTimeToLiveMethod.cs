using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server;
using Netcd.Server.Auth;
using Netcd.Store.Auth;

namespace Netcd.Api.Leases;

/// <summary>Lease.LeaseTimeToLive. Asks the leader, because only the leader tracks the remaining time.</summary>
internal sealed class LeaseTimeToLiveMethod(ApiContext api)
    : MessageMethod<LeaseTimeToLiveRequest>(
        api,
        Rpc.LeaseTimeToLive,
        RequestShapes.LeaseTimeToLiveRequest,
        LeaseTimeToLiveRequest.Parser)
{
    protected override CallStep Handle(
        in CallHead head, LeaseTimeToLiveRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (Admit(head, out var caller) is { } stranger)
        {
            return Refuse(ref reply, stranger);
        }

        // Only users who may read all keys of a lease receive the keys. Its times are visible to every user.
        var auth = Api.Member.Auth;
        if (request.Keys && auth.IsEnabled)
        {
            var permissions = new Permissions(auth, Api.Member.Lessor, caller.At(auth));
            if (permissions.ReadLease(new LeaseId(request.ID)) is var refusal && refusal != Refusal.None)
            {
                return Refuse(ref reply, ErrorTable.For(refusal));
            }
        }

        _ = ContinueAsync(ticket, AnswerAsync(request, caller, auth, ticket));
        return CallStep.Pending;
    }

    private async Task AnswerAsync(
        LeaseTimeToLiveRequest request, CallerIdentity caller, AuthState judged, CallTicket ticket)
    {
        var times = await Api.Member.LeaseTimesAsync(
            new LeaseId(request.ID), request.Keys, CancellationToken.None);
        if (times.Refusal is not (Refusal.None or Refusal.LeaseNotFound))
        {
            Finish(ticket, ErrorTable.For(times.Refusal));
            return;
        }

        if (request.Keys && (Api.Reads.CheckAgain(judged) ?? CheckKeys(times.Keys, caller, judged)) is { } forbidden)
        {
            Finish(ticket, forbidden);
            return;
        }

        var response = new LeaseTimeToLiveResponse { Header = FullHeader(), ID = request.ID, TTL = -1 };
        if (times.Refusal == Refusal.None)
        {
            response.TTL = times.TtlSeconds;
            response.GrantedTTL = times.GrantedTtlSeconds;
            response.Keys.AddRange(times.Keys.Select(UnsafeByteOperations.UnsafeWrap));
        }

        Finish(ticket, response);
    }

    // The leader may know keys that this member has not applied yet.
    private Status? CheckKeys(IReadOnlyList<ReadOnlyMemory<byte>> keys, in CallerIdentity caller, AuthState auth)
    {
        if (!auth.IsEnabled)
        {
            return null;
        }

        var permissions = new Permissions(auth, Api.Member.Lessor, caller.At(auth));
        foreach (var key in keys)
        {
            if (permissions.Read(key.Span, []) is var refusal && refusal != Refusal.None)
            {
                return ErrorTable.For(refusal);
            }
        }

        return null;
    }
}
