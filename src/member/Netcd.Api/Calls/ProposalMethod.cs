using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.Server.Auth;
using Netcd.Server.Requests;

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
    protected Status Denied(ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, Status refusal)
    {
        Api.Options.AccessLog?.Deny(Api.AuthorOf(caller, ticket), Kind, message, refusal);
        return refusal;
    }

    protected CallStep Propose(ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket)
    {
        if (Api.Member.MustJudge)
        {
            return ProposeIfAllowed(message.ToArray(), caller, ticket);
        }

        Api.Propose(Kind, message, caller, ticket, new ProposalCall(this, ticket));

        // If the member rejected the proposal at once, the reply was given on this thread.
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Proposes a request, and keeps it for the log in case it turns out to be slow.</summary>
    protected CallStep Propose(
        ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, ref ReplyWriter reply)
    {
        if (Api.Member.MustJudge)
        {
            return ProposeIfAllowed(message.ToArray(), caller, ticket);
        }

        var encoded = Api.Propose(Kind, message, caller, ticket, new ProposalCall(this, ticket));
        reply.Keep(InternalRequestEncoder.MessageIn(encoded, Kind, message.Length));
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>
    /// Checks a request at a read index before it is proposed. This is for requests that some members would apply even
    /// if they are forbidden.
    /// </summary>
    protected CallStep ProposeIfAllowed(byte[] message, CallerIdentity caller, CallTicket ticket)
    {
        // Judging a long request takes too long for the member's loops.
        Api.Member.ReadIndex(new ReadIndexCall(result =>
            ContinueIn(Api.ShortWork, ticket, () => JudgeAndPropose(result, message, caller, ticket, isBrief: true))));
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Checks a request against the state that this member has applied.</summary>
    protected Refusal Judge(ReadOnlySpan<byte> message, in CallerIdentity caller, bool isBrief = false) =>
        Api.Member.Judge(Kind, message, caller.At(Api.Member.Auth), isBrief);

    private void JudgeAndPropose(Refusal read, byte[] message, CallerIdentity caller, CallTicket ticket, bool isBrief)
    {
        var judged = caller.PinnedTo(Api.Member.Auth);
        var refusal = read == Refusal.None ? Judge(message, judged, isBrief) : read;
        if (read == Refusal.None && refusal == Permissions.Undecided)
        {
            ContinueIn(Api.LeaseWork, ticket, () => JudgeAndPropose(read, message, caller, ticket, isBrief: false));
        }
        else if (refusal == Refusal.None)
        {
            Api.Propose(Kind, message, judged, ticket, new ProposalCall(this, ticket));
        }
        else
        {
            Complete(ticket, Denied(message, caller, ticket, ErrorTable.For(refusal)));
        }
    }
}
