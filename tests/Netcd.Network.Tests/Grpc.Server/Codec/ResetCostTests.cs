using System.Buffers.Binary;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Http2;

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
            await client.WriteAsync(await GivenUpAsync("Never", batch));
            for (var i = 0; i < Batch; i++)
            {
                var ticket = await never.NextAsync();
                ticket.Complete(Reply.Error(GrpcErrors.DeadlineExceeded));
                ticket.Owner.Flush();
            }
        }

        await client.CallAsync(1_000_001, "Never", []);
        Assert.Equal(1_000_001, (await never.NextAsync()).StreamId);
    }

    [Fact]
    public async Task Streams_with_a_request_may_be_reset_ten_times_as_often_as_empty_ones()
    {
        await using var server = await TestServer.StartAsync(Limits, table: new MethodTable(
            [new Method(TestMethods.Service, "Silent", new SilentHandler(), clientStreaming: true, serverStreaming: true)]));
        await using var client = await RawHttp2.OpenAsync(server);
        for (var batch = 0; batch < Batches; batch++)
        {
            await client.WriteAsync(await GivenUpAsync("Silent", batch));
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
        for (var batch = 0; !goAway.IsCompleted; batch++)
        {
            // The server may have closed the connection.
            var frames = await GivenUpAsync("Never", batch);
            if (await Record.ExceptionAsync(() => client.WriteAsync(frames)) is IOException)
            {
                break;
            }
        }

        Assert.Equal("too many resets", (await goAway).DebugData);
    }

    private static async Task<byte[]> GivenUpAsync(string method, int batch)
    {
        using var frames = new MemoryStream();
        await using var recorder = RawHttp2.Recording(frames);
        var cancel = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(cancel, (int)Http2ErrorCode.Cancel);
        foreach (var id in Enumerable.Range(batch * Batch, Batch).Select(number => 1 + (2 * number)))
        {
            await recorder.CallAsync(id, method, []);
            await recorder.WriteFrameAsync(RawHttp2.Reset, 0, id, cancel);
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
