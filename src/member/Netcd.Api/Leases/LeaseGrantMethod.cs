using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Leases;

/// <summary>
/// Lease.LeaseGrant. If the request has no ID, this member chooses one, so that all members apply the same.
/// </summary>
internal sealed class LeaseGrantMethod(ApiContext api)
    : ProposalMethod(
        api, Rpc.LeaseGrant, RequestShapes.LeaseGrantRequest, InternalRequestKind.LeaseGrant)
{
    private const int TtlField = 1;
    private const int IdField = 2;

    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        if (TryRefuseForSpace(message, ticket))
        {
            return CallStep.Pending;
        }

        if (Admit(head, message, ticket, out var caller) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        return LeaseGrantRequestView.Parse(message).Id.IsNone
            ? Propose(WithId(message), caller, ticket)
            : Propose(message, caller, ticket);
    }

    /// <summary>Inserts the ID between the TTL and the unknown fields.</summary>
    private byte[] WithId(ReadOnlySpan<byte> message)
    {
        long id;
        do
        {
            id = (long)(Api.Member.NextRequestId() & long.MaxValue);
        }
        while (id == 0);

        var request = new byte[message.Length + ProtoSize.Int64(IdField, id)];
        var writer = new ProtoWriter(request);
        var ttlBytes = ProtoSize.Int64(TtlField, LeaseGrantRequestView.Parse(message).TtlSeconds);
        writer.Raw(message[..ttlBytes]);
        writer.Int64(IdField, id);
        writer.Raw(message[ttlBytes..]);
        return request;
    }
}
