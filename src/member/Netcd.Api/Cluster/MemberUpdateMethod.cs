using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Server.Loops.Peers;

namespace Netcd.Api.Cluster;

/// <summary>Cluster.MemberUpdate. etcd checks the URLs only in its client, and its members end on bad ones.</summary>
internal sealed class MemberUpdateMethod(ApiContext api)
    : MembershipMethod<MemberUpdateRequest>(
        api, Rpc.MemberUpdate, RequestShapes.MemberUpdateRequest, MemberUpdateRequest.Parser)
{
    // etcd does not check these URLs, so a caller without permission must hear of that first.
    protected override Task<MemberChange> ChangeAsync(
        MemberUpdateRequest request, string? token, CancellationToken cancellation) =>
        NewMemberUrls.AreValid(request.PeerURLs)
            ? Api.Member.Changes.UpdateAsync(new MemberId(request.ID), [.. request.PeerURLs], cancellation)
            : Task.FromResult(MemberChange.Refused(Refusal.MemberBadUrls));

    protected override MemberId TargetOf(MemberUpdateRequest request) => new(request.ID);

    protected override IMessage Respond(MemberChange change, ResponseHeader header)
    {
        var response = new MemberUpdateResponse { Header = header };
        response.Members.AddRange(MemberMessages.Of(change.Members));
        return response;
    }
}
