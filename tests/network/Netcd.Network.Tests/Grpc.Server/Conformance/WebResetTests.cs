using System.Net.Sockets;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Http2;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Conformance;

/// <summary>A client that gives up in the middle of its request is not an error of the handler.</summary>
public sealed class WebResetTests
{
    private const int Requests = 50;

    private int _begun;
    private int _ended;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reset_during_the_body_is_not_logged(bool isHttp2)
    {
        await using var server = await TestServer.StartAsync(web: async context =>
        {
            context.Response.OnCompleted(OnEnded);
            var reading = context.Request.Body.CopyToAsync(Stream.Null);
            Interlocked.Increment(ref _begun);
            await reading;
        });

        await (isHttp2 ? ResetStreamsAsync(server) : ResetConnectionsAsync(server));

        await Eventually.EqualAsync(Requests, () => Volatile.Read(ref _ended));
        Assert.Empty(server.Log.Lines);
    }

    private Task OnEnded()
    {
        Interlocked.Increment(ref _ended);
        return Task.CompletedTask;
    }

    private async Task ResetStreamsAsync(TestServer server)
    {
        var head = HeaderBlock.Encode([(":method", "POST"), (":scheme", "http"), (":path", "/"), (":authority", "x")]);
        await using var client = await RawHttp2.OpenAsync(server);
        for (var i = 0; i < Requests; i++)
        {
            await client.WriteFrameAsync(RawHttp2.Headers, 4, (2 * i) + 1, head.Bytes.ToArray());
        }

        await Eventually.EqualAsync(Requests, () => Volatile.Read(ref _begun));
        for (var i = 0; i < Requests; i++)
        {
            await client.WriteFrameAsync(RawHttp2.Reset, 0, (2 * i) + 1, [0, 0, 0, 8]);
        }
    }

    private async Task ResetConnectionsAsync(TestServer server)
    {
        var clients = new List<Socket>();
        for (var i = 0; i < Requests; i++)
        {
            clients.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
            await clients[i].ConnectAsync("127.0.0.1", server.Port);
            await clients[i].SendAsync("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n"u8.ToArray());
        }

        await Eventually.EqualAsync(Requests, () => Volatile.Read(ref _begun));
        clients.ForEach(static client => client.Close(timeout: 0));
    }
}
