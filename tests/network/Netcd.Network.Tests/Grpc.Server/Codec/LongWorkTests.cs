using System.Threading.Channels;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Grpc.Wire;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>Work that no constant limits runs on a worker, so that the threads of sockets stay free.</summary>
public sealed class LongWorkTests : IUnaryHandler, IStreamHandler
{
    private const ushort InitialWindowSize = 4;

    // For each call of a handler, whether it ran on a worker.
    private readonly Channel<bool> _calls = Channel.CreateUnbounded<bool>();

    [Theory]
    [InlineData("Unary")]
    [InlineData("Stream")]
    public async Task A_long_message_is_handled_by_a_worker(string method)
    {
        await using var server = await StartAsync();
        using var client = new GrpcCaller(server.Address);

        await client.CallAsync(method, GrpcCaller.Frame(new byte[33 * 1024]));

        Assert.True(await NextAsync());
    }

    [Fact]
    public async Task A_compressed_message_is_handled_by_a_worker_however_short_it_is()
    {
        await using var server = await StartAsync();
        using var client = new GrpcCaller(server.Address);

        var packed = Gzip.Compress(new byte[1_000_000])!.Span.ToArray();
        await client.CallAsync("Unary", GrpcCaller.Frame(packed, flag: 1), ("grpc-encoding", "gzip"));

        Assert.True(await NextAsync());
    }

    [Fact]
    public async Task Short_messages_stay_on_the_sockets_thread_also_after_a_long_one()
    {
        await using var server = await StartAsync();
        using var client = new GrpcCaller(server.Address);
        await client.CallAsync("Unary", GrpcCaller.Frame(new byte[100_000]));
        await NextAsync();

        // A worker that is still there takes the next request too.
        var byWorker = true;
        for (var i = 0; i < 1000 && byWorker; i++)
        {
            await client.CallAsync("Unary", GrpcCaller.Frame(new byte[30_000]));
            byWorker = await NextAsync();
        }

        Assert.False(byWorker);
    }

    [Fact]
    public async Task Many_streams_are_closed_by_a_worker()
    {
        const int Streams = 5000;
        await using var server = await StartAsync();
        await using (var client = await RawHttp2.OpenAsync(server))
        {
            for (var i = 0; i < Streams; i++)
            {
                await client.WriteHeadersAsync(1 + (2 * i), $"/{TestMethods.Service}/Stream");
            }

            await client.WriteFrameAsync(RawHttp2.Ping, 0, 0, new byte[8]);
            await client.ReadUntilAsync(RawHttp2.Ping);
        }

        for (var i = 0; i < Streams; i++)
        {
            Assert.True(await NextAsync());
        }
    }

    [Fact]
    public async Task A_long_call_does_not_hold_up_other_connections()
    {
        using var release = new ManualResetEventSlim();
        var blocking = new UnaryHandler((in _, _, reply, _) =>
        {
            _calls.Writer.TryWrite(true);
            release.Wait(TimeSpan.FromMinutes(2));
            reply.Message(0);
            return CallStep.Done;
        });
        await using var server = await TestServer.StartAsync(table: new MethodTable(
            [new Method(TestMethods.Service, "Blocks", blocking), new Method(TestMethods.Service, "Unary", (IUnaryHandler)this)]));
        using var greedy = new GrpcCaller(server.Address);
        var slow = greedy.CallAsync("Blocks", GrpcCaller.Frame(new byte[500_000]));
        await NextAsync();

        // One for each thread of sockets.
        for (var i = 0; i < 8; i++)
        {
            using var other = new GrpcCaller(server.Address);
            await other.CallAsync("Unary", "x");
        }

        Assert.False(slow.IsCompleted);
        release.Set();
        await slow;
    }

    // Renewals of leases share their connection with long lists.
    [Fact]
    public async Task A_client_that_reads_nothing_of_a_long_answer_is_still_heard()
    {
        await using var server = await TestServer.StartAsync();
        await using var client = await RawHttp2.OpenAsync(server, (InitialWindowSize, int.MaxValue));
        await client.OpenWindowAsync(0, int.MaxValue - 65_535);
        await client.CallAsync(1, "Large", BitConverter.GetBytes(1_000_000_000L));
        await client.ReadUntilAsync(RawHttp2.Data);

        // The output is stuck long before the last round.
        for (var id = 3; id < 40; id += 2)
        {
            await Task.Delay(20);
            await client.WriteHeadersAsync(id, $"/{TestMethods.Service}/Chat");
            await client.WriteMessageAsync(id, [1], ends: true);
            await server.Methods.Chat.NextOpenedAsync();
        }

        await client.WriteFrameAsync(RawHttp2.Reset, 0, 39, [0, 0, 0, 8]);
        while (await server.Methods.Chat.NextClosedAsync() != StreamCloseReason.Canceled)
        {
        }
    }

    CallStep IUnaryHandler.Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        Note();
        reply.Message(0);
        return CallStep.Done;
    }

    IStreamCall IStreamHandler.Open(in CallHead head, StreamOut output) => new Ending(this, output);

    private void Note() => _calls.Writer.TryWrite(Workers.Connections.IsCurrent);

    private ValueTask<bool> NextAsync() => _calls.Reader.ReadAsync(TestTimeout.Token());

    private Task<TestServer> StartAsync() => TestServer.StartAsync(table: new MethodTable(
    [
        new Method(TestMethods.Service, "Unary", (IUnaryHandler)this),
        new Method(TestMethods.Service, "Stream", this, clientStreaming: true, serverStreaming: true),
    ]));

    private sealed class Ending(LongWorkTests test, StreamOut output) : IStreamCall
    {
        public void OnMessage(ReadOnlySpan<byte> message) => test.Note();

        public void OnHalfClose() => output.Finish(Status.OK);

        public void OnWritable()
        {
        }

        public void OnClosed(StreamCloseReason reason) => test.Note();
    }
}
