using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Api.Auth;

/// <summary>
/// A method for users and roles whose request contains no secret. The request goes through Raft unchanged, even if it
/// only reads, and permissions are checked when it is applied.
/// </summary>
internal sealed class AuthProposalMethod(ApiContext api, Rpc rpc, MessageShape shape, InternalRequestKind kind)
    : ProposalMethod(api, rpc, shape, kind)
{
    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        var request = AuthRequestView.Parse(Kind, message);

        // Go etcd crashes if it has to store such a name.
        if (request.Name.Length > AuthStore.NameBytesMax)
        {
            return Refuse(ref reply, ErrorTable.For(Refusal.InvalidAuthManagement));
        }

        if (Admit(head, message, ticket, out var caller) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        return IsTooNew ? Refuse(ref reply, ErrorTable.NotCapable) : Propose(message, caller, ticket);
    }
}
