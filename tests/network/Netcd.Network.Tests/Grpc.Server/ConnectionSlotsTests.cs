using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests;

public sealed class ConnectionSlotsTests
{
    [Theory]
    [InlineData("")]
    [InlineData("GET /hea")]
    [InlineData("GET /health HTTP/1.1\r\nHost: x\r\n\r\n")]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")]
    public async Task An_idle_connection_makes_room_but_one_with_a_running_request_does_not(string idleSends)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var probed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var slots = new ConnectionSlots(2, TimeSpan.FromMilliseconds(100));
        await using var server = await TestServer.StartAsync(slots: slots, web: async context =>
        {
            if (context.Request.Path == "/slow")
            {
                begun.SetResult();
                await probed.Task;
            }

            await context.Response.WriteAsync("done");
        });
        using var slow = await SendAsync(server, "GET /slow HTTP/1.0\r\n\r\n");
        await begun.Task.WaitAsync(TestTimeout.Token());
        using var idle = await SendAsync(server, idleSends);

        await Eventually.TrueAsync(() => IsAnsweredAsync(server));

        probed.SetResult();
        Assert.EndsWith("done", await slow.ReadToEndAsync(TestTimeout.Token()), StringComparison.Ordinal);
    }

    // On a busy machine, the probe itself may be idle for too long before it sends its request.
    private static async Task<bool> IsAnsweredAsync(TestServer server)
    {
        try
        {
            using var probe = await SendAsync(server, "GET /health HTTP/1.0\r\n\r\n");
            return (await probe.ReadToEndAsync(TestTimeout.Token())).EndsWith("done", StringComparison.Ordinal);
        }
        catch (Exception closed) when (closed is IOException or SocketException)
        {
            return false;
        }
    }

    // The server may already have closed the connection.
    private static async Task<StreamReader> SendAsync(TestServer server, string text)
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync("127.0.0.1", server.Port);
        var stream = new NetworkStream(client, ownsSocket: true);
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(text)).AsTask()
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return new StreamReader(stream);
    }
}
