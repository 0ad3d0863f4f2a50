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

/// <summary>Lease.LeaseLeases: returns this member's list, the next lease to expire first.</summary>
internal sealed class LeaseLeasesMethod(ApiContext api)
    : MessageMethod<LeaseLeasesRequest>(
        api, Rpc.LeaseLeases, RequestShapes.LeaseLeasesRequest, LeaseLeasesRequest.Parser)
{
    protected override CallStep Handle(
        in CallHead head, LeaseLeasesRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (Admit(head, out var caller) is { } stranger)
        {
            return Refuse(ref reply, stranger);
        }

        return OnWorker(ticket, () => List(caller, ticket));
    }

    private void List(CallerIdentity caller, CallTicket ticket)
    {
        var response = new LeaseLeasesResponse { Header = FullHeader() };
        var auth = Api.Member.Auth;
        foreach (var id in Api.Member.Lessor.Leases())
        {
            if (Check(auth, caller, id) is { } refusal)
            {
                Finish(ticket, refusal);
                return;
            }

            response.Leases.Add(new Proto.EtcdServer.LeaseStatus { ID = id.Value });
        }

        if (Api.Reads.CheckAgain(auth) is { } changed)
        {
            Finish(ticket, changed);
            return;
        }

        Finish(ticket, response);
    }

    // Only users who may read all keys of a lease see it in the list.
    private Status? Check(AuthState auth, in CallerIdentity caller, LeaseId lease)
    {
        if (!auth.IsEnabled)
        {
            return null;
        }

        var refusal = new Permissions(auth, Api.Member.Lessor, caller.At(auth)).ReadLease(lease);
        return refusal == Refusal.None ? null : ErrorTable.For(refusal);
    }
}
