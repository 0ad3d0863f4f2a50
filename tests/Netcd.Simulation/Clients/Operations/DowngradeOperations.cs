using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;
using static Netcd.Proto.EtcdServer.DowngradeRequest.Types;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>Validates, enables and cancels downgrades. After a cancellation, the leader raises the version again.</summary>
internal sealed class DowngradeOperations(ClientSide side)
{
    private EtcdModel Model => side.Model;

    public async Task RunAsync(SimClient client)
    {
        // A leader needs some seconds to lower the version, so few downgrades are canceled before that.
        var prng = side.Prng;
        var cancels = prng.Percent(Model.Now.DowngradeTarget == Model.Now.Members.Version ? 30 : 3);
        var request = new DowngradeRequest
        {
            Action = cancels ? DowngradeAction.Cancel : prng.Percent(70) ? DowngradeAction.Enable : DowngradeAction.Validate,
            Version = prng.Percent(80) && TargetAt(Model.Now) is { } target ? target : prng.Pick(["3.4.0", "3.5.0", "3.6.0", "3.7.0"]),
        };
        var call = client.NewRootCall(request);

        // The caller is admitted before the read index, and the request is judged after it.
        if (!await side.CallAsync(call, MayEndWith))
        {
            return;
        }

        side.Judge.Justify(call, call.Status, MayEndWith(Status.OK));

        // As in etcd, a cancellation succeeds even if it has found no leader.
        side.Judge.Require(
            request.Action == DowngradeAction.Validate || (cancels && side.Judge.IsExcused(call))
            || Model.AnySince(call.SentIndex, moment => moment.DowngradeTarget == (cancels ? "" : request.Version)),
            call,
            "was acknowledged, but has had no effect");

        bool MayEndWith(Status status) => Model.AnySince(call.SentIndex, moment => status == (
            cancels ? Status.OK
            : request.Version != TargetAt(moment) && !(request.Version == "3.4.0" && moment is { Members.Version: "3.5.0", DowngradeTarget: not "" })
                ? ModelErrors.InvalidDowngradeTarget
            : moment.DowngradeTarget.Length > 0 ? ModelErrors.DowngradeInProgress : Status.OK));
    }

    // One release at a time, and not below 3.5.
    private static string? TargetAt(Moment moment) => moment.Members.Version switch { "3.7.0" => "3.6.0", "3.6.0" => "3.5.0", _ => null };
}
