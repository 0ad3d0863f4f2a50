using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests;

public sealed class GrpcHostTests
{
    [Fact]
    public async Task Each_listener_of_a_host_serves_its_own_kinds_of_requests()
    {
        using var methods = new TestMethods();
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners =
            [
                new ListenerOptions { EndPoint = Loopback(), ServesWeb = false },
                new ListenerOptions { EndPoint = Loopback(), ServesGrpc = false },
                new ListenerOptions
                {
                    EndPoint = Loopback(),
                    ServesGrpc = false,
                    Web = context => context.Response.WriteAsync("metrics"),
                },
            ],
            Methods = methods.Table,
            Web = context => context.Response.WriteAsync("web"),
        });
        await host.StartAsync();
        var addresses = host.EndPoints.Select(end => new Uri($"http://{end}")).ToArray();
        Assert.Equal(3, addresses.Select(address => address.Port).Where(port => port > 0).Distinct().Count());

        Assert.Equal("200 0 ", (await EchoAsync(addresses[0])).StatusLine);
        Assert.Equal("415 3 invalid gRPC request content-type \"text/plain\"", (await EchoAsync(addresses[0], "text/plain")).StatusLine);
        foreach (var version in Conformance.WebTests.Versions)
        {
            using var client = new HttpClient
            {
                DefaultRequestVersion = version,
                DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            };
            Assert.Equal("web", await client.GetStringAsync(new Uri(addresses[1], "/x")));
            Assert.Equal("metrics", await client.GetStringAsync(new Uri(addresses[2], "/x")));
        }

        // On a port without gRPC, a gRPC call is treated as a normal web request.
        using var caller = new GrpcCaller(addresses[1]);
        using var response = await caller.StartAsync(
            "/test.Service/Echo", new ByteArrayContent(GrpcCaller.Frame([])), TestTimeout.Token());
        Assert.Equal("web", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Connections_wait_for_a_free_slot()
    {
        using var methods = new TestMethods();
        using var slots = new ConnectionSlots(2);
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners =
            [
                new ListenerOptions { EndPoint = Loopback(), Slots = slots },
                new ListenerOptions { EndPoint = Loopback() },
            ],
            Methods = methods.Table,
            Web = context => context.Response.WriteAsync("web"),
        });
        await host.StartAsync();
        var addresses = host.EndPoints.Select(end => new Uri($"http://{end}/x")).ToArray();
        var idle = new List<TcpClient>();
        for (var i = 0; i < 2; i++)
        {
            var connection = new TcpClient();
            await connection.ConnectAsync((IPEndPoint)host.EndPoints[0]);
            idle.Add(connection);
        }

        using var client = new HttpClient();
        var waiting = client.GetStringAsync(addresses[0]);
        Assert.Equal("web", await client.GetStringAsync(addresses[1]));
        Assert.False(waiting.IsCompleted);

        idle.ForEach(connection => connection.Dispose());
        Assert.Equal("web", await waiting.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_Unix_socket_is_served()
    {
        var path = Path.Combine(Path.GetTempPath(), $"netcd-{Guid.NewGuid():N}.sock");
        using var methods = new TestMethods();
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = new UnixDomainSocketEndPoint(path) }],
            Methods = methods.Table,
            Web = context => context.Response.WriteAsync("web"),
        });
        await host.StartAsync();
        using var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (_, cancellation) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        using var client = new HttpClient(handler);

        Assert.Equal("web", await client.GetStringAsync(new Uri("http://localhost/")));
    }

    [Fact]
    public async Task An_address_in_use_is_reported_at_the_start()
    {
        await using var server = await TestServer.StartAsync();
        await using var second = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = server.Host.EndPoints[0] }],
        });

        await Assert.ThrowsAsync<ListenException>(() => second.StartAsync());
    }

    [Fact]
    public async Task A_broken_invariant_of_a_handler_is_reported_to_the_host()
    {
        Exception? told = null;
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = Loopback() }],
            Methods = new MethodTable([new Method("test.Service", "Echo", new UnaryHandler(Break))]),
            Fatal = error => told = error,
        });
        await host.StartAsync();

        var answer = await EchoAsync(new Uri($"http://{host.EndPoints[0]}"));

        Assert.Equal("200 2 internal error", answer.StatusLine);
        Assert.IsType<Netcd.Base.InvariantException>(told);
    }

    [Fact]
    public async Task A_broken_invariant_of_an_endpoint_is_reported_to_the_host()
    {
        Exception? told = null;
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = Loopback() }],
            Methods = new MethodTable([]),
            Web = context =>
            {
                Netcd.Base.Invariant.Check(context.Request.Path != "/broken");
                throw new InvalidOperationException("no invariant");
            },
            Fatal = error => told = error,
        });
        await host.StartAsync();
        using var client = new HttpClient();
        foreach (var version in new[] { System.Net.HttpVersion.Version11, System.Net.HttpVersion.Version20 })
        {
            foreach (var path in new[] { "other", "broken" })
            {
                told = null;
                using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{host.EndPoints[0]}/{path}")
                {
                    Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                };
                using var answer = await client.SendAsync(request, TestTimeout.Token());
                Assert.Equal(System.Net.HttpStatusCode.InternalServerError, answer.StatusCode);
                Assert.Equal(path == "broken", told is Netcd.Base.InvariantException);
            }
        }
    }

    [Fact]
    public async Task A_handler_that_fails_during_its_answer_sends_none_of_it()
    {
        await using var host = new GrpcHost(new GrpcHostOptions
        {
            Listeners = [new ListenerOptions { EndPoint = Loopback() }],
            Methods = new MethodTable([new Method("test.Service", "Echo", new UnaryHandler(FailLate))]),
        });
        await host.StartAsync();
        using var caller = new GrpcCaller(new Uri($"http://{host.EndPoints[0]}"));

        foreach (var length in new[] { 10, 50_000 })
        {
            var answer = await caller.CallAsync("Echo", BitConverterText(length));
            Assert.Equal("200 2 internal error", answer.StatusLine);
            Assert.Empty(answer.Messages);
        }
    }

    private static string BitConverterText(int length) => length.ToString(System.Globalization.CultureInfo.InvariantCulture);

    private static CallStep Break(in CallHead head, ReadOnlySpan<byte> message, ReplyWriter reply, CallTicket ticket)
    {
        Netcd.Base.Invariant.Fail("on purpose");
        return CallStep.Done;
    }

    private static CallStep FailLate(in CallHead head, ReadOnlySpan<byte> message, ReplyWriter reply, CallTicket ticket)
    {
        reply.Message(int.Parse(message, System.Globalization.CultureInfo.InvariantCulture)).Fill((byte)'x');
        throw new InvalidOperationException("half way");
    }

    private static IPEndPoint Loopback() => new(IPAddress.Loopback, 0);

    private static async Task<GrpcAnswer> EchoAsync(Uri address, string contentType = "application/grpc")
    {
        using var caller = new GrpcCaller(address);
        return await caller.CallAsync("Echo", "x", ("content-type", contentType));
    }
}
