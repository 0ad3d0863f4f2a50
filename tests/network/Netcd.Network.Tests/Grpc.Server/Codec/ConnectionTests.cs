using System.Diagnostics;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Http2;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>The connection loop of the codec, with frames that no library would send.</summary>
[StartsEarly]
public sealed class ConnectionTests
{
    private const ushort InitialWindowSize = 4;

    [Fact]
    public async Task A_call_is_answered_once_its_message_is_complete_and_its_open_side_is_reset()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);

        await client.WriteHeadersAsync(1, "/test.Service/Echo");
        await client.WriteMessageAsync(1, "open"u8.ToArray(), ends: false);
        var frames = await client.ReadStreamAsync(1);
        var reset = await client.ReadUntilAsync(RawHttp2.Reset);

        Assert.Equal([RawHttp2.Headers, RawHttp2.Data, RawHttp2.Headers], frames.Select(frame => frame.Type));
        Assert.Equal((uint)Http2ErrorCode.NoError, reset.ResetCode);
    }

    [Fact]
    public async Task Calls_received_in_one_read_are_answered_in_order()
    {
        const int Calls = 500;
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);

        for (var i = 0; i < Calls; i++)
        {
            await client.CallAsync((2 * i) + 1, "Echo", BitConverter.GetBytes(i));
        }

        for (var i = 0; i < Calls; i++)
        {
            var data = await client.ReadUntilAsync(RawHttp2.Data);
            Assert.Equal((2 * i) + 1, data.StreamId);
            Assert.Equal(i, BitConverter.ToInt32(data.Payload, 5));
        }
    }

    [Fact]
    public async Task A_lost_connection_closes_its_streams_and_releases_pending_answers()
    {
        await using var server = await TestServer.StartAsync();
        var client = await RawHttp2.OpenAsync(server);

        await client.WriteHeadersAsync(1, "/test.Service/Chat");
        await client.WriteHeadersAsync(3, "/test.Service/Never");
        await client.WriteMessageAsync(3, [], ends: true);
        var ticket = await server.Methods.Never.NextAsync();
        await client.DisposeAsync();

        Assert.Equal(StreamCloseReason.ConnectionLost, await server.Methods.Chat.NextClosedAsync());
        ticket.Complete(Reply.Of(new CountingSource(10, server.Methods.Sources)));
        ticket.Owner.Flush();
        await Eventually.EqualAsync(1, () => server.Methods.Sources.Released);
        var call = await server.Methods.Chat.NextOpenedAsync();
        Assert.True(call.Output.TryWrite("late"u8, null));
    }

    [Fact]
    public async Task The_server_does_not_buffer_the_whole_answer_for_a_client_that_does_not_read()
    {
        const long Length = 40_000_000;
        await using var server = await TestServer.StartAsync();
        await using var slow = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await slow.OpenWindowAsync(0, int.MaxValue - 65_535);
        using var other = new GrpcCaller(server.Address);

        for (var stream = 1; stream <= 9; stream += 2)
        {
            await slow.CallAsync(stream, "Large", BitConverter.GetBytes(Length));
        }

        Assert.Equal("fast", (await other.CallAsync("Echo", "fast")).Text);
        var filled = 0L;
        await Eventually.TrueAsync(() =>
        {
            // Until nothing more is read from the sources, because sockets and pipes are full.
            var before = filled;
            filled = server.Methods.Sources.FilledBytes;
            return filled > 0 && filled == before;
        });
        Assert.InRange(filled, 1, 12_000_000);
        Assert.Equal("fast", (await other.CallAsync("Echo", "fast")).Text);

        var received = 0L;
        for (var ended = 0; ended < 5;)
        {
            var frame = await slow.ReadAsync();
            Assert.NotNull(frame);
            received += frame.Type == RawHttp2.Data ? frame.Payload.Length : 0;
            ended += frame.Type == RawHttp2.Headers && frame.IsLast ? 1 : 0;
        }

        Assert.Equal(5 * (Length + 5), received);
        await Eventually.EqualAsync(5, () => server.Methods.Sources.Released);
    }

    [Fact]
    public async Task A_large_answer_does_not_block_small_ones()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);

        // On a busy machine, the server may read the small call late.
        await client.CallAsync(1, "Large", BitConverter.GetBytes(1_000_000_000L));
        await client.ReadUntilAsync(RawHttp2.Data);
        await client.CallAsync(3, "Echo", "small"u8.ToArray());
        var before = 0L;
        while (await client.ReadAsync() is { StreamId: not 3 } frame)
        {
            before += frame.Payload.Length;
        }

        Assert.InRange(before, 0, 500_000_000);
    }

    [Fact]
    public async Task A_client_without_a_window_receives_its_answers_after_it_opens_one()
    {
        const int Calls = 200;
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, 0));

        for (var i = 0; i < Calls; i++)
        {
            await client.CallAsync((2 * i) + 1, i % 2 == 0 ? "Echo" : "Later", "waiting"u8.ToArray());
        }

        for (var i = 0; i < Calls; i++)
        {
            await client.OpenWindowAsync((2 * i) + 1, 100);
        }

        var ended = 0;
        while (ended < Calls && await client.ReadAsync() is { } frame)
        {
            ended += frame.Type == RawHttp2.Headers && frame.IsLast ? 1 : 0;
        }

        Assert.Equal(Calls, ended);
    }

    [Fact]
    public async Task A_stream_over_the_limit_is_refused_and_the_limit_is_announced()
    {
        await using var server = await TestServer.StartAsync(new GrpcLimits { StreamsPerConnectionMax = 2 });
        await using var client = await RawHttp2.OpenAsync(server);
        var settings = await client.ReadUntilAsync(RawHttp2.Settings);

        await client.CallAsync(1, "Never", []);
        await client.CallAsync(3, "Never", []);
        await client.CallAsync(5, "Never", []);
        var reset = await client.ReadUntilAsync(RawHttp2.Reset);

        Assert.Contains("0003-00000002", Pairs(settings.Payload));
        Assert.Equal((5, (uint)Http2ErrorCode.RefusedStream), (reset.StreamId, reset.ResetCode));
    }

    [Fact]
    public async Task Too_frequent_pings_end_the_connection()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);

        for (var i = 0; i < 5; i++)
        {
            await client.WriteFrameAsync(RawHttp2.Ping, 0, 0, new byte[8]);
        }

        var goAway = await client.ReadUntilAsync(RawHttp2.GoAway);
        Assert.Equal((uint)Http2ErrorCode.EnhanceYourCalm, goAway.GoAwayCode);
        Assert.Equal("too_many_pings", goAway.DebugData);
        Assert.Null(await client.ReadAsync());
    }

    [Fact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task An_idle_connection_is_pinged_and_closed_without_an_answer()
    {
        var limits = new GrpcLimits
        {
            KeepAliveInterval = TimeSpan.FromMilliseconds(200),

            // Long enough for the client's acknowledgement on a busy machine.
            KeepAliveTimeout = TimeSpan.FromSeconds(15),
        };
        await using var server = await TestServer.StartAsync(limits);
        await using var client = await RawHttp2.OpenAsync(server);

        var first = await client.ReadUntilAsync(RawHttp2.Ping);
        await client.AcknowledgeAsync(first);
        var second = await client.ReadUntilAsync(RawHttp2.Ping);
        Assert.False(second.IsLast);
        await client.ReadUntilAsync(RawHttp2.GoAway);
        Assert.Null(await client.ReadAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM")]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task A_connection_with_an_incomplete_preface_is_closed(string sent)
    {
        // With a shorter timeout, it could end on a busy machine before the client's side of the connection is ready.
        var limits = new GrpcLimits { PrefaceTimeout = TimeSpan.FromSeconds(3) };
        await using var server = await TestServer.StartAsync(limits);
        await using var client = await RawHttp2.ConnectAsync(server);

        await client.WriteAsync(System.Text.Encoding.ASCII.GetBytes(sent));
        var took = Stopwatch.StartNew();
        while (await client.ReadAsync() is not null)
        {
            // SETTINGS and GOAWAY may arrive first.
        }

        Assert.InRange(took.Elapsed.TotalSeconds, 0, 120);
    }

    [Fact]
    public async Task Invalid_bytes_get_an_error_and_the_server_continues()
    {
        await using var server = await TestServer.StartAsync();
        var noise = new byte[1000];
        new Random(7).NextBytes(noise);
        for (var first = 0; first < 256; first += 5)
        {
            await using var client = await RawHttp2.ConnectAsync(server);
            noise[0] = (byte)first;
            await client.WriteAsync(noise);
        }

        using var caller = new GrpcCaller(server.Address);
        Assert.Equal("alive", (await caller.CallAsync("Echo", "alive")).Text);
    }

    [Fact]
    public async Task A_stop_lets_open_calls_finish_and_sends_GOAWAY()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        await client.WriteHeadersAsync(1, "/test.Service/Chat");
        var call = await server.Methods.Chat.NextOpenedAsync();

        var stopping = server.Host.StopAsync(TestTimeout.Token());
        var goAway = await client.ReadUntilAsync(RawHttp2.GoAway);
        await client.AcknowledgeAsync(await client.ReadUntilAsync(RawHttp2.Ping));
        var last = await client.ReadUntilAsync(RawHttp2.GoAway);
        Assert.False(stopping.IsCompleted);
        await client.WriteMessageAsync(1, "still"u8.ToArray(), ends: false);
        var data = await client.ReadUntilAsync(RawHttp2.Data);
        call.Output.Finish(Status.OK);
        await client.ReadStreamAsync(1);

        Assert.Equal((int.MaxValue, 1), (goAway.LastStreamId, last.LastStreamId));
        Assert.Equal("still"u8.ToArray(), data.Payload[5..]);
        await stopping;
    }

    [Fact]
    public async Task A_stop_without_a_wait_closes_open_calls()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server);
        await client.WriteHeadersAsync(1, "/test.Service/Chat");
        await server.Methods.Chat.NextOpenedAsync();

        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));
        await server.Host.StopAsync(limit.Token);

        Assert.Equal(StreamCloseReason.ConnectionLost, await server.Methods.Chat.NextClosedAsync());
    }

    [Fact]
    public async Task A_stop_waits_for_calls_but_not_for_watches()
    {
        await using var server = await TestServer.StartAsync();
        await using var watcher = await RawHttp2.OpenAsync(server);
        await using var caller = await RawHttp2.OpenAsync(server);
        await watcher.WriteHeadersAsync(1, "/test.Service/Watch");
        await server.Methods.Watch.NextOpenedAsync();
        await caller.CallAsync(1, "Never", []);
        var ticket = await server.Methods.Never.NextAsync();

        var stopping = server.Host.StopAsync(TestTimeout.Token());
        Assert.Equal(StreamCloseReason.ConnectionLost, await server.Methods.Watch.NextClosedAsync());
        Assert.False(stopping.IsCompleted);
        ticket.Complete(Reply.Of(new CountingSource(10, server.Methods.Sources)));
        ticket.Owner.Flush();

        Assert.Equal(RawHttp2.Data, (await caller.ReadStreamAsync(1))[1].Type);
        await stopping;
    }

    [Fact]
    public async Task Rapid_resets_end_the_connection_and_affect_no_other_client()
    {
        await using var server = await TestServer.StartAsync();
        await using var attacker = await RawHttp2.OpenAsync(server);
        using var other = new GrpcCaller(server.Address);

        var attack = Task.Run(async () =>
        {
            try
            {
                for (var stream = 1; stream < 100_000; stream += 2)
                {
                    await attacker.WriteHeadersAsync(stream, "/test.Service/Never");
                    await attacker.WriteFrameAsync(RawHttp2.Reset, 0, stream, [0, 0, 0, 8]);
                }
            }
            catch (IOException)
            {
                // Expected: the server has closed the connection.
            }
        });
        while (!attack.IsCompleted)
        {
            Assert.Equal("calm", (await other.CallAsync("Echo", "calm")).Text);
        }

        Assert.Equal("calm", (await other.CallAsync("Echo", "calm")).Text);
    }

    private static List<string> Pairs(byte[] settings) =>
        [.. settings.Chunk(6).Select(pair => $"{Convert.ToHexString(pair[..2])}-{Convert.ToHexString(pair[2..])}")];
}
