using Google.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Cluster;

/// <summary>
/// The Cluster service. As the members, it lists the proxy itself or all proxies registered under its prefix, so that
/// clients that synchronize their endpoints stay with proxies. Source: server/proxy/grpcproxy/cluster.go.
/// </summary>
/// <param name="client">The client of the members.</param>
/// <param name="advertised">The proxy's own address; empty to list the real members.</param>
/// <param name="proxies">The proxies registered under the prefix; null if there is no prefix.</param>
/// <param name="headers">Provides the header of the proxy's own list.</param>
internal sealed class ClusterMethods(EtcdClient client, string advertised, ProxyMembers? proxies, MemberHeaders headers)
{
    private const string Service = "etcdserverpb.Cluster";

    public void AddTo(MethodList methods)
    {
        methods.Answer(Service, "MemberAdd", MemberAddRequest.Parser, (request, caller, cancellation) =>
            AskAsync(request, caller, "MemberAdd", MemberAddResponse.Parser, cancellation));
        methods.Answer(Service, "MemberRemove", MemberRemoveRequest.Parser, (request, caller, cancellation) =>
            AskAsync(request, caller, "MemberRemove", MemberRemoveResponse.Parser, cancellation));
        methods.Answer(Service, "MemberUpdate", MemberUpdateRequest.Parser, (request, caller, cancellation) =>
            AskAsync(request, caller, "MemberUpdate", MemberUpdateResponse.Parser, cancellation));
        methods.Answer(Service, "MemberList", MemberListRequest.Parser, ListAsync);
        methods.Answer<MemberPromoteRequest>(Service, "MemberPromote", MemberPromoteRequest.Parser, (_, _, _) =>
            throw new EtcdException(StatusCode.Unknown, "not implemented"));
    }

    private async Task<TResponse> AskAsync<TRequest, TResponse>(
        TRequest request,
        ForwardedCaller caller,
        string method,
        MessageParser<TResponse> parser,
        CancellationToken cancellation)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        parser.ParseFrom(await caller.View(client).CallAsync(
            $"/{Service}/{method}", request.ToByteArray(), isRepeatable: false, cancellation));

    private async Task<MemberListResponse> ListAsync(
        MemberListRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        if (advertised.Length == 0)
        {
            // Like etcd's client, always request the leader's list.
            return await AskAsync(
                new MemberListRequest { Linearizable = true }, caller, "MemberList", MemberListResponse.Parser,
                cancellation);
        }

        // A member's list has no revision either.
        var response = new MemberListResponse { Header = await headers.GetAsync(cancellation) };
        response.Header.Revision = 0;
        response.Members.AddRange(proxies?.List() ?? []);
        if (response.Members.Count == 0)
        {
            response.Members.Add(new Member { Name = ProxyName.OfThisHost, ClientURLs = { advertised } });
        }

        return response;
    }
}
