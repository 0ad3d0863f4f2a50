using Netcd.Api.Access;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Calls;

/// <summary>A method whose request is proposed as it is.</summary>
internal abstract class ProposalMethod(
    ApiContext api, Rpc rpc, MessageShape shape, InternalRequestKind kind)
    : ApiUnaryMethod(api, rpc, shape)
{
    public override bool IsWrite => true;

    protected InternalRequestKind Kind { get; } = kind;

    /// <summary>As in etcd, they go into the log, and count towards the size of the request.</summary>
    protected override bool KeepsUnknownFields => true;

    /// <summary>
    /// Returns true if the request exceeds the quota. It is then rejected after the alarm has been raised. This comes
    /// before any other check (server/etcdserver/api/v3rpc/quota.go).
    /// </summary>
    protected bool TryRefuseForSpace(ReadOnlySpan<byte> message, CallTicket ticket)
    {
        if (Api.Member.Quota.Allows(Kind, message))
        {
            return false;
        }

        Api.Member.RefuseForSpace(new ProposalCall(this, ticket));
        AnswerBatch.Flush();
        return true;
    }

    /// <summary>Whether the cluster still has members that cannot apply this request.</summary>
    protected bool IsTooNew => !RequestSupport.IsUnderstood(Kind, Api.Member.ClusterVersion);

    /// <summary>Admits the caller of a request that is to be proposed. The access log gets a refusal.</summary>
    protected Status? Admit(
        in CallHead head, ReadOnlySpan<byte> message, CallTicket ticket, out CallerIdentity caller) =>
        Admit(head, out caller) is { } refusal ? Denied(message, caller, ticket, refusal) : null;

    /// <summary>Tells the access log of a refusal, and returns it.</summary>
    public Status Denied(ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, Status refusal)
    {
        Api.Options.AccessLog?.Deny(Api.AuthorOf(caller, ticket), Kind, message, refusal);
        return refusal;
    }

    protected CallStep Propose(ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket)
    {
        if (CheckedProposal.WaiterIfNotNeeded(Api, Kind, message, this, ticket) is not { } waiter)
        {
            return ProposeIfAllowed(message.ToArray(), caller, ticket);
        }

        Api.Propose(Kind, message, caller, ticket, waiter);

        // If the member rejected the proposal at once, the reply was given on this thread.
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Proposes a request, and keeps it for the log in case it turns out to be slow.</summary>
    protected CallStep Propose(
        ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, ref ReplyWriter reply)
    {
        if (CheckedProposal.WaiterIfNotNeeded(Api, Kind, message, this, ticket) is not { } waiter)
        {
            return ProposeIfAllowed(message.ToArray(), caller, ticket);
        }

        var encoded = Api.Propose(Kind, message, caller, ticket, waiter);
        reply.Keep(InternalRequestEncoder.MessageIn(encoded, Kind, message.Length));
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Proposes a request as a <see cref="CheckedProposal"/>.</summary>
    protected CallStep ProposeIfAllowed(byte[] message, CallerIdentity caller, CallTicket ticket)
    {
        new CheckedProposal(this, Api, Kind, message, caller, ticket).Start();
        return CallStep.Pending;
    }

    /// <summary>Checks a request against the state that this member has applied.</summary>
    public Refusal Judge(ReadOnlySpan<byte> message, in CallerIdentity caller, bool isBrief = false) =>
        Api.Member.Judge(Kind, message, caller.At(Api.Member.Auth), isBrief);
}
