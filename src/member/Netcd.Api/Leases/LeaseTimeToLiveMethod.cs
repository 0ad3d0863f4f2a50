using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Auth;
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

        if (request.Keys)
        {
            return OnWorker(ticket, () => Ask(request, caller, ticket));
        }

        Ask(request, caller, ticket);
        return CallStep.Pending;
    }

    private void Ask(LeaseTimeToLiveRequest request, CallerIdentity caller, CallTicket ticket)
    {
        // Only users who may read all keys of a lease receive the keys. Its times are visible to every user.
        var auth = Api.Member.Auth;
        var refusal = request.Keys ? PermissionsOf(caller, auth).ReadLease(new LeaseId(request.ID)) : Refusal.None;
        if (refusal == Refusal.None)
        {
            _ = ContinueAsync(ticket, AskAsync(request, caller, auth, ticket));
        }
        else
        {
            Finish(ticket, ErrorTable.For(refusal));
        }
    }

    private async Task AskAsync(
        LeaseTimeToLiveRequest request, CallerIdentity caller, AuthState judged, CallTicket ticket)
    {
        var asking = Api.Member.LeaseTimesAsync(new LeaseId(request.ID), request.Keys, CancellationToken.None);
        var hasWaited = !asking.IsCompleted;
        var times = await asking;
        if (times.Refusal is not (Refusal.None or Refusal.LeaseNotFound))
        {
            Finish(ticket, ErrorTable.For(times.Refusal));
        }
        else if (!request.Keys)
        {
            Finish(ticket, request.ID, times);
        }
        else if (hasWaited)
        {
            OnWorker(ticket, () => AnswerWithKeys(request.ID, times, caller, judged, ticket));
        }
        else
        {
            AnswerWithKeys(request.ID, times, caller, judged, ticket);
        }
    }

    // The leader may know keys that this member has not applied yet.
    private void AnswerWithKeys(
        long id, PeerLeaseTimes times, CallerIdentity caller, AuthState judged, CallTicket ticket)
    {
        var refusal = PermissionsOf(caller, judged).ReadLeaseKeys(times.Keys);
        if ((Api.Reads.CheckAgain(judged) ?? (refusal == Refusal.None ? null : ErrorTable.For(refusal))) is { } status)
        {
            Finish(ticket, status);
        }
        else
        {
            Finish(ticket, id, times);
        }
    }

    private void Finish(CallTicket ticket, long id, PeerLeaseTimes times)
    {
        var start = new LeaseTimeToLiveResponse { Header = FullHeader(), ID = id, TTL = -1 };
        if (times.Refusal == Refusal.None)
        {
            start.TTL = times.TtlSeconds;
            start.GrantedTTL = times.GrantedTtlSeconds;
        }

        const int Field = LeaseTimeToLiveResponse.KeysFieldNumber;
        var message = Begin(start, times.Keys.Sum(static key => ProtoSize.Delimited(Field, key.Length)), out var rest);
        foreach (var key in times.Keys)
        {
            rest.Delimited(Field, key.Span);
        }

        Complete(ticket, message);
        AnswerBatch.Flush();
    }

    private Permissions PermissionsOf(CallerIdentity caller, AuthState auth)
    {
        var named = caller.At(auth);
        return new Permissions(auth, Api.Member.Lessor, named.Name, named.Revision);
    }
}
