using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Maintenance;

/// <summary>Maintenance.MoveLeader. Only the leader accepts it. The response has no header.</summary>
internal sealed class MoveLeaderMethod(ApiContext api)
    : MessageMethod<MoveLeaderRequest>(
        api, Rpc.MoveLeader, RequestShapes.MoveLeaderRequest, MoveLeaderRequest.Parser)
{
    protected override CallStep Handle(
        in CallHead head, MoveLeaderRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (AdmitChange(head, ticket, out var caller) is { } userStatus)
        {
            return Refuse(ref reply, userStatus);
        }

        if (Api.Member.Leader != Api.Member.Id)
        {
            return Refuse(ref reply, ErrorTable.For(Refusal.NotLeader));
        }

        var target = new MemberId(request.TargetID);
        if (!Api.Member.Members.Any(member => member.Id == target && !member.IsLearner))
        {
            return Refuse(ref reply, ErrorTable.For(Refusal.BadLeaderTransferee));
        }

        if (target == Api.Member.Id)
        {
            return Answer(ref reply, new MoveLeaderResponse());
        }

        _ = ContinueAsync(ticket, MoveAsync(target, head.Deadline, caller, ticket));
        return CallStep.Pending;
    }

    // The client's deadline limits the wait. Without one, the member's own limit applies.
    private async Task MoveAsync(MemberId target, long deadline, CallerIdentity caller, CallTicket ticket)
    {
        var left = deadline == 0
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromTicks(Math.Clamp(
                Api.Time.GetElapsedTime(Api.Time.GetTimestamp(), deadline).Ticks, 0, ApiLimits.MoveLeaderMax.Ticks));
        using var limit = new CancellationTokenSource(left, Api.Time);
        var refusal = await Api.Member.MoveLeaderAsync(
            target, deadline == 0 ? CancellationToken.None : limit.Token);
        if (refusal == Refusal.None)
        {
            Record(caller, ticket, target);
            Finish(ticket, new MoveLeaderResponse());
        }
        else
        {
            Finish(ticket, ErrorTable.For(refusal));
        }
    }
}
