using Microsoft.Extensions.Logging;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Maintenance;

/// <summary>Maintenance.Defragment: defragments the database of this member only. The response has no header.</summary>
internal sealed class DefragmentMethod(ApiContext api)
    : MessageMethod<DefragmentRequest>(
        api, Rpc.Defragment, RequestShapes.DefragmentRequest, DefragmentRequest.Parser)
{
    protected override CallStep Handle(
        in CallHead head, DefragmentRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (AdmitChange(head, ticket, out var caller) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        _ = DefragmentAsync(caller, ticket);
        return CallStep.Pending;
    }

    private async Task DefragmentAsync(CallerIdentity caller, CallTicket ticket)
    {
        Api.Logger.LogInformation("starting defragment");
        var began = Api.Time.GetTimestamp();
        Api.Defragmentations.Started();
        try
        {
            await Api.Member.DefragmentAsync(CancellationToken.None);
        }
        catch (Exception problem)
        {
            // The disk is full or a page is damaged. The old file stays in use.
            Api.Logger.LogWarning(problem, "failed to defragment");
            Api.Defragmentations.Ended(took: null);
            Finish(ticket, new Status(StatusCode.Unknown, problem.Message));
            return;
        }

        Api.Defragmentations.Ended(Api.Time.GetElapsedTime(began));
        Api.Logger.LogInformation("finished defragment");
        Record(caller, ticket, Api.Member.Id);
        Finish(ticket, new DefragmentResponse());
    }
}
