using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Server.Jobs.KeyLimits;
using Netcd.Server.Loops;
using Netcd.State.Machine;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Calls;

/// <summary>A method whose request is proposed as it is.</summary>
internal abstract class ProposalMethod(
    ApiContext api, Rpc rpc, MessageShape shape, InternalRequestKind kind)
    : ApiUnaryMethod(api, rpc, shape)
{
    // Between two tries for the last room under a key limit. It is constant, so that new requests have no advantage.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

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
        if (Api.Member.MustJudge || !IsFarFromLimits(message, out var reservation))
        {
            return ProposeIfAllowed(message.ToArray(), caller, ticket);
        }

        Api.Propose(Kind, message, caller, ticket, NewCall(ticket, reservation));

        // If the member rejected the proposal at once, the reply was given on this thread.
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>Proposes a request, and keeps it for the log in case it turns out to be slow.</summary>
    protected CallStep Propose(
        ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, ref ReplyWriter reply)
    {
        if (Api.Member.MustJudge || !IsFarFromLimits(message, out var reservation))
        {
            return ProposeIfAllowed(message.ToArray(), caller, ticket);
        }

        var encoded = Api.Propose(Kind, message, caller, ticket, NewCall(ticket, reservation));
        reply.Keep(InternalRequestEncoder.MessageIn(encoded, Kind, message.Length));
        AnswerBatch.Flush();
        return CallStep.Pending;
    }

    /// <summary>
    /// Checks a request at a read index before it is proposed. This is for requests that some members would apply even
    /// if they are forbidden, and for those that may exceed a key limit.
    /// </summary>
    protected CallStep ProposeIfAllowed(byte[] message, CallerIdentity caller, CallTicket ticket)
    {
        JudgeAfterRead(new Attempt(message, caller, ticket, Api.Time.GetTimestamp()));
        return CallStep.Pending;
    }

    /// <summary>Checks a request against the state that this member has applied.</summary>
    protected Refusal Judge(ReadOnlySpan<byte> message, in CallerIdentity caller, bool isBrief = false) =>
        Api.Member.Judge(Kind, message, caller.At(Api.Member.Auth), isBrief);

    private bool IsFarFromLimits(ReadOnlySpan<byte> message, out KeyReservation? reservation)
    {
        reservation = null;
        return Api.KeyLimits is not { } limits || limits.Limiter.TryAdmit(Kind, message, out reservation);
    }

    private IProposalWaiter NewCall(CallTicket ticket, KeyReservation? reservation) =>
        reservation?.Around(new ProposalCall(this, ticket)) ?? new ProposalCall(this, ticket);

    private void JudgeAfterRead(Attempt attempt)
    {
        attempt = attempt with { Doubts = Api.KeyLimits?.Limiter.Doubts ?? 0 };

        // Judging a long request takes too long for the member's loops.
        Api.Member.ReadIndex(new ReadIndexCall(result =>
            ContinueIn(Api.ShortWork, attempt.Ticket, () => JudgeAndPropose(result, attempt, isBrief: true))));
        AnswerBatch.Flush();
    }

    // Permissions come first, because a refusal at a key limit tells which keys exist.
    private void JudgeAndPropose(Refusal read, Attempt attempt, bool isBrief)
    {
        var (message, caller, ticket, _) = attempt;
        var judged = caller.PinnedTo(Api.Member.Auth);
        var refusal = read == Refusal.None ? Judge(message, judged, isBrief) : read;
        if (read == Refusal.None && refusal == Permissions.Undecided)
        {
            ContinueIn(Api.LeaseWork, ticket, () => JudgeAndPropose(read, attempt, isBrief: false));
        }
        else if (refusal != Refusal.None)
        {
            Complete(ticket, Denied(message, caller, ticket, ErrorTable.For(refusal)));
        }
        else if (IsFarFromLimits(message, out var reservation))
        {
            Api.Propose(Kind, message, judged, ticket, NewCall(ticket, reservation));
        }
        else if (KeyLimiter.IsBrief(Kind, message))
        {
            ProposeWithinLimits(attempt, judged);
        }
        else
        {
            ContinueIn(Api.LongReads, ticket, () => ProposeWithinLimits(attempt, judged));
        }
    }

    private void ProposeWithinLimits(Attempt attempt, CallerIdentity judged)
    {
        var (message, _, ticket, began) = attempt;
        var limits = Api.KeyLimits!; // Not null: without limits, every request is far from them.
        var verdict = limits.Limiter.Decide(Kind, message, attempt.Doubts);
        if (verdict.Excess is { } excess)
        {
            Complete(ticket, limits.Refuse(excess));
        }
        else if (!verdict.MustWait)
        {
            Api.Propose(Kind, message, judged, ticket, NewCall(ticket, verdict.Reservation));
        }
        else if (Api.Time.GetElapsedTime(began) < MemberOptions.RequestTimeoutFor(Api.Options.ElectionTimeout))
        {
            _ = ContinueAsync(ticket, RetryAsync(attempt));
        }
        else
        {
            Complete(ticket, ErrorTable.For(Refusal.Timeout));
        }
    }

    private async Task RetryAsync(Attempt attempt)
    {
        await Task.Delay(RetryPause, Api.Time);
        JudgeAfterRead(attempt);
    }

    private sealed record Attempt(byte[] Message, CallerIdentity Caller, CallTicket Ticket, long Began)
    {
        /// <inheritdoc cref="KeyLimiter.Doubts"/>
        public long Doubts { get; init; }
    }
}
