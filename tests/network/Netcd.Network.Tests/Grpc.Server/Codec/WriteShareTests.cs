using System.Text;
using System.Threading.Channels;
using Netcd.Grpc.Server.Codec;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Codec;

/// <summary>A connection's writes beyond its share wait, but nothing else of it does.</summary>
public sealed class WriteShareTests : IUnaryHandler
{
    private readonly Channel<CallTicket> _begun = Channel.CreateUnbounded<CallTicket>();
    private readonly PendingHandler _reads = new();

    public bool IsWrite => true;

    [Theory]
    [InlineData(3, 1 << 20)]
    [InlineData(1000, 300)]
    public async Task Writes_beyond_the_share_begin_in_order_when_handlers_reply(int writes, int bytes)
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWritesMax = writes, RunningWriteBytesMax = bytes });
        await using var client = await RawHttp2.OpenAsync(server);
        for (var id = 1; id <= 13; id += 2)
        {
            await client.CallAsync(id, "Write", new byte[100]);
        }

        // A canceled write is still in the member's queue, and one that waits never gets there.
        await client.WriteFrameAsync(RawHttp2.Reset, 0, 1, [0, 0, 0, 8]);
        await client.WriteFrameAsync(RawHttp2.Reset, 0, 9, [0, 0, 0, 8]);
        await client.CallAsync(15, "Read", []);
        await _reads.NextAsync();
        CallTicket[] running = [await NextAsync(), await NextAsync(), await NextAsync()];

        // Another connection has its own share.
        await using var other = await RawHttp2.OpenAsync(server);
        await other.CallAsync(101, "Write", []);
        Assert.Equal(101, (await NextAsync()).StreamId);

        Answer(running[1]);
        Assert.Equal(7, (await NextAsync()).StreamId);
        Answer(running[0]);
        Assert.Equal(11, (await NextAsync()).StreamId);
        await other.CallAsync(103, "Write", []);
        Assert.Equal(103, (await NextAsync()).StreamId);
    }

    // Both reach the connection in one batch, so the stream has ended, but its end has not been reported yet.
    [Fact]
    public async Task A_reply_right_after_the_deadline_frees_the_share()
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWritesMax = 1 });
        await using var client = await RawHttp2.OpenAsync(server);
        await client.CallAsync(1, "Write", []);
        await client.CallAsync(3, "Write", []);
        var first = await NextAsync();

        ((ConnectionDriver)first.Owner).Post(new InboxItem(InboxKind.Deadline, first.StreamId, first.Generation, default));
        Answer(first);

        Assert.Equal(3, (await NextAsync()).StreamId);
    }

    [Fact]
    public async Task A_worker_that_flushes_sends_the_reply_and_starts_the_next_write()
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWritesMax = 1 });
        await using var client = await RawHttp2.OpenAsync(server);
        await client.CallAsync(1, "Write", []);
        await client.CallAsync(3, "Write", []);
        var first = await NextAsync();

        first.Complete(Reply.Error(GrpcErrors.DeadlineExceeded));
        first.Owner.FlushOnWorker();

        Assert.False(Workers.Connections.IsCurrent);
        Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync(1))[^1].Type);
        Assert.Equal(3, (await NextAsync()).StreamId);
    }

    // Renewals need the connection's window, which has 1 MiB.
    [Fact]
    public async Task Writes_that_wait_do_not_use_up_the_connections_window()
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWritesMax = 1 });
        await using var client = await RawHttp2.OpenAsync(server);
        for (var id = 1; id < 600; id += 2)
        {
            await client.CallAsync(id, "Write", new byte[16_000]);
        }

        // The server ends a connection that exceeds its window.
        await client.CallAsync(601, "Read", []);

        Assert.Equal(601, (await _reads.NextAsync()).StreamId);
        Assert.Equal(1, _begun.Reader.Count);
    }

    [Fact]
    public async Task Too_many_writes_that_wait_are_refused_until_some_are_canceled_or_expire()
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWriteBytesMax = 10_000, HeldWriteBytesMax = 20_000 });
        await using var client = await RawHttp2.OpenAsync(server);
        for (var id = 1; id <= 7; id += 2)
        {
            await client.CallAsync(id, "Write", new byte[10_000]);
        }

        Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync(7))[^1].Type);
        await client.WriteFrameAsync(RawHttp2.Reset, 0, 3, [0, 0, 0, 8]);
        await client.WriteHeadersAsync(9, $"/{TestMethods.Service}/Write", timeout: "100m");
        await client.WriteMessageAsync(9, new byte[10_000], ends: true);
        await client.ReadStreamAsync(9);
        await client.CallAsync(11, "Write", new byte[10_000]);
        await client.CallAsync(13, "Read", []);
        await _reads.NextAsync();

        Answer(await NextAsync());
        var next = await NextAsync();
        Answer(next);
        Assert.Equal((5, 11), (next.StreamId, (await NextAsync()).StreamId));
    }

    [Fact]
    public async Task A_refused_write_gets_the_status_of_a_member_whose_queue_is_full()
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWriteBytesMax = 0, HeldWriteBytesMax = 0 });
        using var client = new GrpcCaller(server.Address);

        var answer = await client.CallAsync("Write", "x");

        Assert.Equal("200 2 etcdserver: too many requests", answer.StatusLine);
    }

    [Fact]
    public async Task A_call_that_only_reads_neither_waits_for_the_share_nor_takes_any()
    {
        await using var server = await StartAsync(new GrpcLimits { RunningWritesMax = 1 });
        await using var client = await RawHttp2.OpenAsync(server);
        string[] calls = ["read", "write", "write", "read"];
        for (var i = 0; i < calls.Length; i++)
        {
            await client.CallAsync(1 + (2 * i), "Write", Encoding.ASCII.GetBytes(calls[i]));
        }

        CallTicket[] begun = [await NextAsync(), await NextAsync(), await NextAsync()];
        Assert.Equal([1, 3, 7], begun.Select(ticket => ticket.StreamId));
        Answer(begun[1]);
        Assert.Equal(5, (await NextAsync()).StreamId);
    }

    [Fact]
    public async Task Long_reads_are_refused_beyond_the_limit_on_memory_until_handlers_reply()
    {
        await using var server = await StartAsync(new GrpcLimits { KeptRequestBytesMax = 20_000 });
        await using var client = await RawHttp2.OpenAsync(server);
        await client.CallAsync(1, "Read", new byte[10_000]);
        await client.CallAsync(3, "Read", new byte[10_000]);
        CallTicket[] begun = [await _reads.NextAsync(), await _reads.NextAsync()];

        // A canceled read still has its request. Short reads and writes have limits of their own.
        await client.WriteFrameAsync(RawHttp2.Reset, 0, 1, [0, 0, 0, 8]);
        await client.CallAsync(5, "Read", new byte[10_000]);
        Assert.Equal(RawHttp2.Headers, (await client.ReadStreamAsync(5))[^1].Type);
        await client.CallAsync(7, "Read", []);
        await client.CallAsync(9, "Write", new byte[10_000]);
        Assert.Equal((7, 9), ((await _reads.NextAsync()).StreamId, (await NextAsync()).StreamId));

        Answer(begun[1]);
        await client.ReadStreamAsync(3);
        await client.CallAsync(11, "Read", new byte[10_000]);
        Assert.Equal(11, (await _reads.NextAsync()).StreamId);
    }

    public bool NeedsShare(in CallHead head, ReadOnlySpan<byte> message) => !message.SequenceEqual("read"u8);

    public CallStep Invoke(in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        if (message.SequenceEqual("read"u8))
        {
            reply.LeaveShare();
        }

        _begun.Writer.TryWrite(ticket);
        return CallStep.Pending;
    }

    private static void Answer(CallTicket ticket)
    {
        ticket.Complete(Reply.Error(GrpcErrors.DeadlineExceeded));
        ticket.Owner.Flush();
    }

    private ValueTask<CallTicket> NextAsync() => _begun.Reader.ReadAsync(TestTimeout.Token());

    private Task<TestServer> StartAsync(GrpcLimits limits) => TestServer.StartAsync(
        limits, table: new MethodTable([new Method(TestMethods.Service, "Write", this), new Method(TestMethods.Service, "Read", _reads)]));
}
