using Netcd.Grpc.Server.Tests.Support;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>
/// Calls whose handler cannot start at once are neither rejected nor lost, and do not run after their deadline.
/// </summary>
public sealed class WaitingCallsTests
{
    private const ushort InitialWindowSize = 4;
    private const int Calls = 600;

    [Fact]
    public async Task Calls_of_a_client_that_does_not_read_wait_and_are_all_answered()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, 0));
        await AskForPagesAsync(client);
        await SettleAsync(client);

        Assert.InRange(server.Methods.Pages, 200, 300);
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.WriteFrameAsync(RawHttp2.Settings, 0, 0, [0, 4, 0, 1, 0, 0]);
        var ended = 0;
        while (ended < Calls && await client.ReadAsync() is { } frame)
        {
            Assert.NotEqual(RawHttp2.Reset, frame.Type);
            ended += frame.Type == RawHttp2.Headers && frame.IsLast ? 1 : 0;
        }

        Assert.Equal((Calls, Calls), (ended, server.Methods.Pages));
    }

    [Fact]
    public async Task A_waiting_call_does_not_run_after_its_deadline()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, 0));
        await AskForPagesAsync(client);
        await SettleAsync(client);
        var begun = server.Methods.Pages;

        const int Late = (2 * Calls) + 1;
        await client.WriteHeadersAsync(Late, "/test.Service/Page", timeout: "50m");
        await client.WriteMessageAsync(Late, [], ends: true);

        Assert.True((await client.ReadStreamAsync(Late)).Single().IsLast);
        Assert.Equal(begun, server.Methods.Pages);
    }

    [Fact]
    public async Task A_call_without_a_message_ends_at_its_deadline()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);

        await client.WriteHeadersAsync(1, "/test.Service/Page", timeout: "100m");
        await client.WriteFrameAsync(RawHttp2.Data, 0, 1, [0, 0, 0, 0, 9, 1, 2]);
        var answer = (await client.ReadStreamAsync(1))[0];
        await client.WriteFrameAsync(RawHttp2.Data, 1, 1, [3, 4, 5, 6, 7, 8, 9]);
        await client.CallAsync(3, "Echo", "next"u8.ToArray());

        Assert.Equal(RawHttp2.Headers, answer.Type);
        Assert.Equal(3, (await client.ReadStreamAsync(3)).Count);
        Assert.Equal(0, server.Methods.Pages);
    }

    private static async Task AskForPagesAsync(RawHttp2 client)
    {
        for (var i = 0; i < Calls; i++)
        {
            await client.CallAsync((2 * i) + 1, "Page", []);
        }
    }

    // After the answer to a PING, the server has read all requests before it.
    private static async Task SettleAsync(RawHttp2 client)
    {
        await client.WriteFrameAsync(RawHttp2.Ping, 0, 0, new byte[8]);
        await client.ReadUntilAsync(RawHttp2.Ping);
    }
}
