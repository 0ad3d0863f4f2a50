using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Server;

namespace Netcd.Api.Cluster;

/// <summary>Cluster.MemberUpdate. etcd checks the URLs only in its client, and its members end on bad ones.</summary>
internal sealed class MemberUpdateMethod(ApiContext api)
    : MembershipMethod<MemberUpdateRequest>(
        api, Rpc.MemberUpdate, RequestShapes.MemberUpdateRequest, MemberUpdateRequest.Parser)
{
    protected override Status? Check(MemberUpdateRequest request) =>
        NewMemberUrls.AreValid(request.PeerURLs) ? null : ErrorTable.For(Refusal.MemberBadUrls);

    protected override Task<MemberChange> ChangeAsync(
        MemberUpdateRequest request, string? token, CancellationToken cancellation) =>
        Api.Member.UpdateMemberAsync(new MemberId(request.ID), [.. request.PeerURLs], cancellation);

    protected override IMessage Respond(MemberChange change, ResponseHeader header)
    {
        var response = new MemberUpdateResponse { Header = header };
        response.Members.AddRange(MemberMessages.Of(change.Members));
        return response;
    }
}
