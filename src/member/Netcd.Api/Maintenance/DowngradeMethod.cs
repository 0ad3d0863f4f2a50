using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Membership;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
using DowngradeAction = Netcd.Proto.EtcdServer.DowngradeRequest.Types.DowngradeAction;

namespace Netcd.Api.Maintenance;

/// <summary>
/// Maintenance.Downgrade. Upstream: server/etcdserver/v3_server.go and server/etcdserver/version/manager.go.
/// </summary>
internal sealed class DowngradeMethod(ApiContext api)
    : MessageMethod<DowngradeRequest>(
        api, Rpc.Downgrade, RequestShapes.DowngradeRequest, DowngradeRequest.Parser)
{
    protected override CallStep Handle(
        in CallHead head, DowngradeRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        if (AdmitChange(head, ticket, out var caller) is { } userStatus)
        {
            return Refuse(ref reply, userStatus);
        }

        switch (request.Action)
        {
            case DowngradeAction.Validate:
            case DowngradeAction.Enable:
                return Validate(request, caller, ref reply, ticket);
            case DowngradeAction.Cancel:
                Cancel(caller, ticket);
                return CallStep.Pending;
            default:
                return Refuse(ref reply, ErrorTable.For(Refusal.UnknownMethod));
        }
    }

    private CallStep Validate(
        DowngradeRequest request, CallerIdentity caller, ref ReplyWriter reply, CallTicket ticket)
    {
        if (!DowngradeVersion.TryParse(request.Version, out var target))
        {
            return Refuse(ref reply, ErrorTable.For(Refusal.WrongDowngradeVersionFormat));
        }

        if (Api.Member.ClusterVersion.Length == 0)
        {
            return Refuse(ref reply, ErrorTable.For(Refusal.ClusterVersionUnavailable));
        }

        Api.Member.ReadIndex(new ReadIndexCall(this, ticket, result =>
        {
            var refusal = result != Refusal.None ? result : Check(target);
            if (refusal != Refusal.None)
            {
                Api.Logger.LogWarning("reject downgrade request: {Error}", ErrorTable.For(refusal).Message);
                Finish(ticket, ErrorTable.For(refusal));
            }
            else if (request.Action == DowngradeAction.Enable)
            {
                Set(enabled: true, target.ToClusterVersion(), caller, ticket);
            }
            else
            {
                Finish(ticket, Respond());
            }
        }));
        return CallStep.Pending;
    }

    private Refusal Check(DowngradeVersion target)
    {
        if (!DowngradeVersion.TryParse(Api.Member.ClusterVersion, out var cluster) || !target.IsJustBelow(cluster))
        {
            return Refusal.InvalidDowngradeTargetVersion;
        }

        if (Api.Member.DowngradeTarget.Length > 0)
        {
            return Refusal.DowngradeInProgress;
        }

        // etcd 3.4 knows no downgrades, so the way back ends at 3.5.
        return RequestSupport.IsUnderstood(InternalRequestKind.DowngradeInfoSet, target.ToClusterVersion())
            ? Refusal.None
            : Refusal.InvalidDowngradeTargetVersion;
    }

    // etcd 3.6 returns the same response whether there was a downgrade or not, and only logs why it could not be
    // canceled.
    private void Cancel(CallerIdentity caller, CallTicket ticket)
    {
        Api.Member.ReadIndex(new ReadIndexCall(this, ticket, result =>
        {
            if (result == Refusal.None && Api.Member.DowngradeTarget.Length > 0)
            {
                Set(enabled: false, "", caller, ticket);
                return;
            }

            var reason = result == Refusal.None ? Refusal.NoInflightDowngrade : result;
            Api.Logger.LogWarning("failed to cancel downgrade: {Reason}", reason);
            Finish(ticket, Respond());
        }));
    }

    private void Set(bool enabled, string version, CallerIdentity caller, CallTicket ticket)
    {
        var request = new DowngradeInfoSetRequest { Enabled = enabled, Ver = version };
        Api.Propose(
            InternalRequestKind.DowngradeInfoSet, request.ToByteArray(), default, ticket,
            new DowngradeSet(this, enabled ? "DowngradeEnable" : "DowngradeCancel", caller, ticket));
        AnswerBatch.Flush();
    }

    private DowngradeResponse Respond() => new()
    {
        Header = FullHeader(),
        Version = DowngradeVersion.TryParse(Api.Member.ClusterVersion, out var cluster) ? cluster.ToString() : "",
    };

    private sealed class DowngradeSet(DowngradeMethod method, string action, CallerIdentity caller, CallTicket ticket)
        : IProposalWaiter
    {
        public void Applied(in ApplyAnswer answer)
        {
            if (answer.Refusal == Refusal.None)
            {
                method.Api.Options.AccessLog?.Record(method.Api.AuthorOf(caller, ticket), action);
                method.Finish(ticket, method.Respond());
            }
            else
            {
                Refused(answer.Refusal);
            }
        }

        public void Refused(Refusal refusal) => method.Complete(ticket, ErrorTable.For(refusal));
    }
}
