using System.Text;
using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops.Peers;

namespace Netcd.Api.Cluster;

/// <summary>
/// Common code of the methods that change the members: checks the request, passes it to the member, and replies.
/// Upstream: server/etcdserver/api/v3rpc/member.go.
/// </summary>
internal abstract class MembershipMethod<TRequest>(
    ApiContext api, Rpc rpc, MessageShape shape, MessageParser<TRequest> parser)
    : MessageMethod<TRequest>(api, rpc, shape, parser)
    where TRequest : class, IMessage<TRequest>
{
    protected override CallStep Handle(in CallHead head, TRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        CallerIdentity caller = default;
        if ((Check(request) ?? AdmitChange(head, ticket, out caller)) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        var token = CallerGate.TryGetToken(head.Metadata, out var bytes) ? Encoding.UTF8.GetString(bytes) : null;
        _ = ContinueAsync(ticket, ChangeAsync(request, token, caller, ticket));
        return CallStep.Pending;
    }

    /// <summary>Returns an error if the request is invalid.</summary>
    protected virtual Status? Check(TRequest request) => null;

    /// <param name="request">The request.</param>
    /// <param name="token">The caller's token, for another member that has to be asked.</param>
    /// <param name="cancellation">Cancels the change.</param>
    protected abstract Task<MemberChange> ChangeAsync(
        TRequest request, string? token, CancellationToken cancellation);

    /// <summary>The member that the request names, if any.</summary>
    protected virtual MemberId TargetOf(TRequest request) => MemberId.None;

    protected abstract IMessage Respond(MemberChange change, ResponseHeader header);

    private async Task ChangeAsync(TRequest request, string? token, CallerIdentity caller, CallTicket ticket)
    {
        await using var monitor = new AbandonmentMonitor(ticket, Api.Time);
        MemberChange change;
        try
        {
            change = await ChangeAsync(request, token, monitor.Token);
        }
        catch (OperationCanceledException) when (monitor.Token.IsCancellationRequested)
        {
            change = MemberChange.Refused(Refusal.Canceled);
        }

        if (change.Refusal == Refusal.None)
        {
            Record(caller, ticket, change.Member?.Id ?? TargetOf(request));
            Finish(ticket, Respond(change, ClusterHeader()));
        }
        else
        {
            Finish(ticket, ProposalCall.StatusOf(change.Refusal));
        }
    }
}
