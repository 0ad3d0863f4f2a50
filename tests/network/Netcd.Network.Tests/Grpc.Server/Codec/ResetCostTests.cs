using System.Buffers.Binary;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Http2;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>A client may give up any number of calls, as long as their work does not pile up.</summary>
public sealed class ResetCostTests
{
    private const int Batch = 1000;
    private const int Batches = 3 * Http2Limits.ResetsBurst / Batch;

    private static readonly GrpcLimits Limits = new() { AbandonedCallsMax = 2 * Batch };

    [Fact]
    public async Task Calls_that_end_after_their_reset_cost_nothing()
    {
        var never = new PendingHandler();
        await using var server = await TestServer.StartAsync(Limits, table: new MethodTable([new Method(TestMethods.Service, "Never", never)]));
        await using var client = await RawHttp2.OpenAsync(server);
        for (var batch = 0; batch < Batches; batch++)
        {
            // A call whose reset has arrived already would not reach its handler.
            await client.WriteAsync(await FramesAsync(batch, "Never", resets: false));
            var tickets = new List<CallTicket>();
            while (tickets.Count < Batch)
            {
                tickets.Add(await never.NextAsync());
            }

            await client.WriteAsync(await FramesAsync(batch, method: null, resets: true));
            await Eventually.TrueAsync(() => tickets[^1].IsAbandoned);
            foreach (var ticket in tickets)
            {
                ticket.Complete(Reply.Error(GrpcErrors.DeadlineExceeded));
                ticket.Owner.Flush();
            }
        }

        await client.CallAsync(1_000_001, "Never", []);
        Assert.Equal(1_000_001, (await never.NextAsync()).StreamId);
    }

    [Fact]
    public async Task Streaming_calls_may_be_reset_beyond_the_burst_of_empty_calls()
    {
        await using var server = await TestServer.StartAsync(Limits, table: new MethodTable(
            [new Method(TestMethods.Service, "Silent", new SilentHandler(), clientStreaming: true, serverStreaming: true)]));
        await using var client = await RawHttp2.OpenAsync(server);
        for (var batch = 0; batch < Batches; batch++)
        {
            await client.WriteAsync(await FramesAsync(batch, "Silent", resets: true));
        }

        await client.CallAsync(1_000_001, "Unknown", []);
        Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync(1_000_001))[0].Type);
    }

    [Fact]
    public async Task Calls_that_pile_up_after_their_reset_end_the_connection()
    {
        await using var server = await TestServer.StartAsync(Limits);
        await using var client = await RawHttp2.OpenAsync(server);
        var goAway = client.ReadUntilAsync(RawHttp2.GoAway);
        var batch = 0;
        for (; !goAway.IsCompleted; batch++)
        {
            // The server may have closed the connection.
            var frames = await FramesAsync(batch, "Never", resets: true);
            if (await Record.ExceptionAsync(() => client.WriteAsync(frames)) is IOException)
            {
                break;
            }
        }

        // A socket that is closed with unread input may lose its last output.
        Assert.True(await Record.ExceptionAsync(() => goAway) is IOException || (await goAway).DebugData == "too many resets");
        Assert.True(batch * Batch >= Limits.AbandonedCallsMax + Http2Limits.ResetsBurst, $"closed after {batch} batches");
    }

    private static async Task<byte[]> FramesAsync(int batch, string? method, bool resets)
    {
        using var frames = new MemoryStream();
        await using var recorder = RawHttp2.Recording(frames);
        var cancel = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(cancel, (int)Http2ErrorCode.Cancel);
        foreach (var id in Enumerable.Range(batch * Batch, Batch).Select(number => 1 + (2 * number)))
        {
            await (method is null ? Task.CompletedTask : recorder.CallAsync(id, method, []));
            await (resets ? recorder.WriteFrameAsync(RawHttp2.Reset, 0, id, cancel) : Task.CompletedTask);
        }

        return frames.ToArray();
    }

    private sealed class SilentHandler : IStreamHandler, IStreamCall
    {
        public IStreamCall Open(in CallHead head, StreamOut output) => this;

        public void OnMessage(ReadOnlySpan<byte> message)
        {
        }

        public void OnHalfClose()
        {
        }

        public void OnWritable()
        {
        }

        public void OnClosed(StreamCloseReason reason)
        {
        }
    }
}
