using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Maintenance;

/// <summary>
/// Maintenance.Alarm. Every request goes through Raft, even a GET. Two kinds of requests would crash the etcd members
/// that apply them: an action outside the enum, and raising an unknown alarm. They are not written to the log, and have
/// no effect.
/// </summary>
internal sealed class AlarmMethod(ApiContext api)
    : ProposalMethod(
        api, Rpc.Alarm, RequestShapes.AlarmRequest, InternalRequestKind.Alarm)
{
    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        var request = AlarmRequestView.Parse(message);
        var refusal = Admit(head, out var caller)
            ?? (request.Action == AlarmAction.Get ? null : Api.Callers.RequireRoot(caller));
        if (refusal is not null)
        {
            return Refuse(ref reply, Denied(message, caller, ticket, refusal));
        }

        var isSafe = request.Action is AlarmAction.Get or AlarmAction.Deactivate
            || (request.Action == AlarmAction.Activate && request.Alarm is AlarmType.NoSpace or AlarmType.Corrupt);
        return isSafe
            ? Propose(message, caller, ticket)
            : Answer(ref reply, Api.Member.Store.CurrentRevision, []);
    }
}
