using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.Auth;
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
        var start = new LeaseLeasesResponse { Header = FullHeader() };
        var auth = Api.Member.Auth;
        var leases = Api.Member.Lessor.Leases();
        foreach (var id in leases)
        {
            if (Check(auth, caller, id) is { } refusal)
            {
                Finish(ticket, refusal);
                return;
            }
        }

        if (Api.Reads.CheckAgain(auth) is { } changed)
        {
            Finish(ticket, changed);
            return;
        }

        const int Field = LeaseLeasesResponse.LeasesFieldNumber;
        var message = Begin(start, leases.Sum(static id => ProtoSize.Delimited(Field, SizeOf(id))), out var rest);
        foreach (var id in leases)
        {
            rest.DelimitedHeader(Field, SizeOf(id));
            rest.Int64(LeaseStatus.IDFieldNumber, id.Value);
        }

        Complete(ticket, message);

        static int SizeOf(LeaseId id) => ProtoSize.Int64(LeaseStatus.IDFieldNumber, id.Value);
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
