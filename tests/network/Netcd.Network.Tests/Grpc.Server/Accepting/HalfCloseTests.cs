using System.Net.Security;
using System.Net.Sockets;
using Netcd.Grpc.Server.Accepting;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Grpc.Server.Tests.Tls;
using Netcd.TestKit;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Tests.Accepting;

/// <summary>HTTP/1 clients that close their side and then read the answer.</summary>
public sealed class HalfCloseTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public async Task A_long_answer_is_sent_however_long_the_client_takes()
    {
        // More than the buffers of the sockets hold.
        const int BodyBytes = 16 * 1024 * 1024;
        await using var server = await TestServer.StartAsync(time: _time, web: static async context =>
        {
            await Eventually.TrueAsync(() => context.Features.Get<ClientEnd>() is { Closed.IsCancellationRequested: true });
            await context.Response.Body.WriteAsync(new byte[BodyBytes], context.RequestAborted);
        });
        await using var client = await AskAndCloseAsync(server);
        await client.ReadExactlyAsync(new byte[1], TestTimeout.Token());

        _time.Advance(TimeSpan.FromMinutes(1));

        using var answer = new MemoryStream();
        await client.CopyToAsync(answer, TestTimeout.Token());
        Assert.True(answer.Length > BodyBytes);
    }

    [Fact]
    public async Task An_answer_with_nothing_more_to_send_ends_without_a_reset()
    {
        await using var server = await TestServer.StartAsync(time: _time, web: static async context =>
        {
            await context.Response.Body.WriteAsync("event"u8.ToArray());
            await Task.Delay(Timeout.InfiniteTimeSpan, context.RequestAborted);
        });
        await using var client = await AskAndCloseAsync(server);
        using var answer = new StreamReader(client);
        Assert.Equal("HTTP/1.1 200 OK", await answer.ReadLineAsync(TestTimeout.Token()));
        var rest = answer.ReadToEndAsync(TestTimeout.Token());

        await Eventually.TrueAsync(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return rest.IsCompleted;
        });

        Assert.EndsWith("event", await rest, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_arrives_together_with_the_closing_alert_is_answered()
    {
        using var pki = new TestPki();
        await using var server = await TestServer.StartAsync(
            tls: new TlsServerOptions { CertFile = pki.CertFile, KeyFile = pki.KeyFile });
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", server.Port, TestTimeout.Token());
        await using var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsClientAsync(TrustingClient.Options(null), TestTimeout.Token());

        SetCork(1);
        await stream.WriteAsync("POST /echo HTTP/1.0\r\nContent-Length: 4\r\n\r\nbody"u8.ToArray());
        await stream.ShutdownAsync();
        SetCork(0);

        using var answer = new StreamReader(stream);
        Assert.EndsWith("body", await answer.ReadToEndAsync(TestTimeout.Token()), StringComparison.Ordinal);

        // TCP_CORK joins the writes to one packet.
        void SetCork(int value) => client.Client.SetRawSocketOption(6, 3, BitConverter.GetBytes(value));
    }

    private static async Task<NetworkStream> AskAndCloseAsync(TestServer server)
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync("127.0.0.1", server.Port, TestTimeout.Token());
        var stream = new NetworkStream(client, ownsSocket: true);
        await stream.WriteAsync("GET / HTTP/1.0\r\n\r\n"u8.ToArray());
        client.Shutdown(SocketShutdown.Send);
        return stream;
    }
}
