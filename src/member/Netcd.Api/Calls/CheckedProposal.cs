using Netcd.Api.Access;
using Netcd.Api.Errors;
using Netcd.Api.KeyLimits;
using Netcd.Grpc;
using Netcd.Server.Jobs.KeyLimits;
using Netcd.Server.Loops;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Calls;

/// <summary>
/// A request that is checked at a read index before it is proposed. That is needed if some members would apply it even
/// if it is forbidden, or if it may exceed a key limit. Its steps run one after the other.
/// </summary>
/// <remarks>
/// The check can only lead to a refusal. The entry names the auth revision that was checked, so all members refuse it
/// if that has changed.
/// </remarks>
internal sealed class CheckedProposal(
    ProposalMethod method,
    ApiContext api,
    InternalRequestKind kind,
    byte[] message,
    CallerIdentity caller,
    CallTicket ticket)
{
    // Between two tries for the last room under a key limit. It is constant, so that new requests have no advantage.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    private readonly long _began = api.Time.GetTimestamp();
    private long _doubts;

    /// <summary>Returns the waiter with which a request may be proposed at once; null if it must be checked.</summary>
    public static IProposalWaiter? WaiterIfNotNeeded(
        ApiContext api, InternalRequestKind kind, ReadOnlySpan<byte> message, ProposalMethod method, CallTicket ticket)
    {
        KeyReservation? reservation = null;
        if (api.Member.MustJudge || api.KeyLimits?.Limiter.TryAdmit(kind, message, out reservation) == false)
        {
            return null;
        }

        var call = new ProposalCall(method, ticket);
        return reservation?.Around(call) ?? call;
    }

    public void Start()
    {
        _doubts = api.KeyLimits?.Limiter.Doubts ?? 0;

        // Judging a long request takes too long for the member's loops.
        api.Member.ReadIndex(new ReadIndexCall(result =>
            method.ContinueIn(api.ShortWork, ticket, () => Judge(result, isBrief: true))));
        AnswerBatch.Flush();
    }

    // Permissions come first, because a refusal at a key limit tells which keys exist.
    private void Judge(Refusal read, bool isBrief)
    {
        var judged = caller.PinnedTo(api.Member.Auth);
        var refusal = read == Refusal.None ? method.Judge(message, judged, isBrief) : read;
        KeyReservation? reservation = null;
        if (read == Refusal.None && refusal == Permissions.Undecided)
        {
            method.ContinueIn(api.LeaseWork, ticket, () => Judge(read, isBrief: false));
        }
        else if (refusal != Refusal.None)
        {
            method.Complete(ticket, method.Denied(message, caller, ticket, ErrorTable.For(refusal)));
        }
        else if (api.KeyLimits is not { } limits || limits.Limiter.TryAdmit(kind, message, out reservation))
        {
            Propose(judged, reservation);
        }
        else if (KeyLimiter.IsBrief(kind, message))
        {
            CheckLimits(limits, judged);
        }
        else
        {
            method.ContinueIn(api.LongReads, ticket, () => CheckLimits(limits, judged));
        }
    }

    private void CheckLimits(KeyLimitMonitor limits, CallerIdentity judged)
    {
        var verdict = limits.Limiter.Decide(kind, message, _doubts);
        if (verdict.Excess is { } excess)
        {
            method.Complete(ticket, limits.Refuse(excess));
        }
        else if (!verdict.MustWait)
        {
            Propose(judged, verdict.Reservation);
        }
        else if (api.Time.GetElapsedTime(_began) < DirectoryOptions.RequestTimeoutFor(api.Options.ElectionTimeout))
        {
            _ = method.ContinueAsync(ticket, RetryAsync());
        }
        else
        {
            method.Complete(ticket, ErrorTable.For(Refusal.Timeout));
        }
    }

    private void Propose(CallerIdentity judged, KeyReservation? reservation)
    {
        var call = new ProposalCall(method, ticket);
        api.Propose(kind, message, judged, ticket, reservation?.Around(call) ?? call);
    }

    private async Task RetryAsync()
    {
        await Task.Delay(RetryPause, api.Time);
        Start();
    }
}
