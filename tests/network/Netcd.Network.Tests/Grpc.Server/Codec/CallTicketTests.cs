using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>The ticket of a pending call shows whether its client has given up.</summary>
public sealed class CallTicketTests
{
    private static readonly GrpcLimits SmallOutput = new() { ConnectionOutputBytesMax = 64 * 1024 };

    [Fact]
    public async Task A_call_that_was_reset_stays_abandoned_when_the_next_call_reuses_its_state()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        await client.CallAsync(1, "Never", []);
        var first = await server.Methods.Never.NextAsync();
        Assert.False(first.IsAbandoned);

        await client.WriteFrameAsync(RawHttp2.Reset, 0, 1, [0, 0, 0, 8]);
        await Eventually.TrueAsync(() => first.IsAbandoned);
        await client.CallAsync(3, "Never", []);
        var second = await server.Methods.Never.NextAsync();

        Assert.Same(first.State, second.State);
        Assert.Equal((true, false), (first.IsAbandoned, second.IsAbandoned));
    }

    [Fact]
    public async Task A_call_is_abandoned_when_its_connection_is_closed()
    {
        await using var server = await TestServer.StartAsync();
        CallTicket ticket;
        await using (var client = await RawHttp2.OpenAsync(server))
        {
            await client.CallAsync(1, "Never", []);
            ticket = await server.Methods.Never.NextAsync();
            Assert.False(ticket.IsAbandoned);
        }

        await Eventually.TrueAsync(() => ticket.IsAbandoned);
    }

    // Many short answers fill the output, so that the input is paused as well.
    [Theory]
    [InlineData(1,    50_000_000)]
    [InlineData(1000, 15_000)]
    public async Task A_deadline_counts_from_the_arrival_of_a_call_that_waits_behind_stuck_answers(int calls, long bytes)
    {
        const ushort InitialWindowSize = 4;
        await using var server = await TestServer.StartAsync(SmallOutput);
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        var last = (2 * calls) - 1;
        using var batch = new MemoryStream();
        await using var recorder = RawHttp2.Recording(batch);
        for (var stream = 1; stream <= last; stream += 2)
        {
            await recorder.CallAsync(stream, "Large", BitConverter.GetBytes(bytes));
        }

        await client.WriteAsync(batch.ToArray());
        await client.ReadUntilAsync(RawHttp2.Data);
        await Task.Delay(300);
        var next = await FillOutputAsync(client, last + 2);
        foreach (var (stream, timeout) in new[] { (next, "500m"), (next + 2, "1H") })
        {
            await client.WriteHeadersAsync(stream, $"/{TestMethods.Service}/Never", timeout: timeout);
            await client.WriteMessageAsync(stream, [], ends: true);
        }

        await Task.Delay(2000);
        var reading = client.ReadStreamAsync(last);

        Assert.True((await server.Methods.Never.NextAsync()).IsAbandoned);
        Assert.False((await server.Methods.Never.NextAsync()).IsAbandoned);
        await reading;
    }

    [Fact]
    public async Task Calls_that_are_canceled_behind_a_stuck_answer_are_abandoned_or_do_not_begin()
    {
        const ushort InitialWindowSize = 4;
        await using var server = await TestServer.StartAsync(SmallOutput);
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.CallAsync(1, "Never", []);
        var pending = await server.Methods.Never.NextAsync();
        await client.CallAsync(3, "Large", BitConverter.GetBytes(50_000_000L));
        await client.ReadUntilAsync(RawHttp2.Data);
        await Task.Delay(1000);
        var next = await FillOutputAsync(client, 5);
        await client.CallAsync(next, "Never", []);
        await Task.Delay(100);
        await client.WriteFrameAsync(RawHttp2.Reset, 0, next, [0, 0, 0, 8]);
        await client.CallAsync(next + 2, "Never", []);
        Assert.False(pending.IsAbandoned);
        await client.WriteFrameAsync(RawHttp2.Reset, 0, 1, [0, 0, 0, 8]);

        await Eventually.TrueAsync(() => pending.IsAbandoned);
        var reading = client.ReadStreamAsync(3);
        Assert.Equal(next + 2, (await server.Methods.Never.NextAsync()).StreamId);
        await reading;
    }

    [Fact]
    public async Task Many_calls_that_are_canceled_behind_a_stuck_answer_do_not_end_their_connection()
    {
        const ushort InitialWindowSize = 4;
        const int Last = 28_001;
        await using var server = await TestServer.StartAsync(SmallOutput);
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.CallAsync(1, "Large", BitConverter.GetBytes(50_000_000L));
        await client.ReadUntilAsync(RawHttp2.Data);
        await Task.Delay(1000);
        using var batch = new MemoryStream();
        await using var recorder = RawHttp2.Recording(batch);
        for (var stream = await FillOutputAsync(client, 3); stream < Last; stream += 2)
        {
            await recorder.CallAsync(stream, "Never", []);
            await recorder.WriteFrameAsync(RawHttp2.Reset, 0, stream, [0, 0, 0, 8]);
        }

        await recorder.CallAsync(Last, "Echo", [1]);
        await client.WriteAsync(batch.ToArray());
        await Task.Delay(1000);

        Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync(Last))[^1].Type);
    }

    [Fact]
    public void A_call_is_abandoned_at_its_deadline_even_before_its_timer_fires()
    {
        var time = new ManualTime();
        var call = new Server.Codec.GrpcUnaryCall(owner: null!, time); // No timer is set, so none needs an owner.
        call.Due = time.GetTimestamp() + time.TimestampFrequency;
        call.Await(1);
        Assert.False(call.IsAbandoned(1));

        time.Advance(TimeSpan.FromSeconds(1));

        Assert.True(call.IsAbandoned(1));
    }

    // Input waits only when the room behind a stuck answer is used up too. Returns the next free stream ID.
    private static async Task<int> FillOutputAsync(RawHttp2 client, int stream)
    {
        for (var i = 0; i < 2000; i++, stream += 2)
        {
            await client.WriteHeadersAsync(stream, "/unknown/method", ends: true);
        }

        return stream;
    }
}
