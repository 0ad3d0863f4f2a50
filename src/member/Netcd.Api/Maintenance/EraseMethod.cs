using Microsoft.Extensions.Logging;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.Insight;

namespace Netcd.Api.Maintenance;

/// <summary>Upkeep.Erase: removes compacted values from the files of this member only.</summary>
internal sealed class EraseMethod(ApiContext api)
    : MessageMethod<EraseRequest>(api, Rpc.Erase, RequestShapes.EraseRequest, EraseRequest.Parser)
{
    protected override bool ServesLearner(ReadOnlySpan<byte> message) => true;

    protected override CallStep Handle(
        in CallHead head, EraseRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (AdmitChange(head, ticket, out var caller) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        _ = ContinueAsync(ticket, EraseAsync(caller, ticket));
        return CallStep.Pending;
    }

    private async Task EraseAsync(CallerIdentity caller, CallTicket ticket)
    {
        Api.Logger.LogInformation("erasing compacted values from the files");
        IReadOnlyList<string> kept;
        try
        {
            kept = await Api.Member.Eraser.RunAsync(Api.Defragmentations);
        }
        catch (Exception problem) when (problem is not InvariantException)
        {
            Api.Logger.LogWarning(problem, "failed to erase compacted values");
            Finish(ticket, new Status(StatusCode.Unknown, problem.Message));
            return;
        }

        Api.Logger.LogInformation("erased compacted values from the files");
        Record(caller, ticket, Api.Member.Id);
        Finish(ticket, new EraseResponse { Header = FullHeader(), Kept = { kept } });
    }
}
