using System.Diagnostics;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Proxy;

/// <summary>
/// Leases behind one proxy. If many clients keep a lease alive, the members have no more work than with one client.
/// </summary>
public sealed class ProxyLeaseTests
{
    private const int Holders = 30;

    public static TheoryData<ServerKind, ServerKind> Pairs => ProxyPairs.All;

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task Keep_alive_requests_of_many_clients_are_merged(ServerKind proxyKind, ServerKind serverKind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(serverKind, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(proxyKind, new Uri(server.ClientUrl).Authority);
        await using var outside = new EtcdClient(server.ClientUrl);
        var lease = await outside.Leases.GrantAsync(15);
        var clients = Enumerable.Range(0, Holders).Select(_ => new V3Client(proxy.ClientUrl)).ToArray();
        var clock = Stopwatch.StartNew();
        var calls = clients.Select(Open).ToArray();
        try
        {
            // A client that comes late receives its answer with the next renewal. All continue to hold the lease.
            await Task.WhenAll(calls.Select(call => KeepAliveAsync(call, lease.ID, lease.TTL, clock)));
            var asked = await GrpcProxy.MetricAsync(
                $"{server.ClientUrl}/metrics",
                "grpc_server_msg_received_total{grpc_method=\"LeaseKeepAlive\",grpc_service=\"etcdserverpb.Lease\","
                + "grpc_type=\"bidi_stream\"}");
            Assert.InRange(asked, 1, Holders - 1);
        }
        finally
        {
            foreach (var (client, call) in clients.Zip(calls))
            {
                call.Dispose();
                client.Dispose();
            }
        }
    }

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task An_unknown_lease_has_a_TTL_of_minus_one(ServerKind proxyKind, ServerKind serverKind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(serverKind, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(proxyKind, new Uri(server.ClientUrl).Authority);
        using var client = new V3Client(proxy.ClientUrl);
        using var call = Open(client);
        await KeepAliveAsync(call, 1234, -1, new Stopwatch());
    }

    private static StreamingCall<LeaseKeepAliveResponse> Open(V3Client client) => client.Channel.OpenStream(
        "/etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveResponse.Parser);

    // Disposing the enumerator would end the call, but it must continue until the test disposes it.
    private static async Task KeepAliveAsync(StreamingCall<LeaseKeepAliveResponse> call, long id, long ttl, Stopwatch clock)
    {
        await call.WriteAsync(new LeaseKeepAliveRequest { ID = id });
        var answers = call.ReadAllAsync().GetAsyncEnumerator();
        Assert.True(await answers.MoveNextAsync());
        Assert.Equal(id, answers.Current.ID);

        // The TTL counts from the request, so it is shorter if the shared renewal was sent seconds before that.
        Assert.InRange(answers.Current.TTL, ttl > 0 ? ttl - (long)clock.Elapsed.TotalSeconds : ttl, ttl);
    }
}
