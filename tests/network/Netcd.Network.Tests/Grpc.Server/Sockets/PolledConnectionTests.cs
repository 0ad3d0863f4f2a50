using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Netcd.Base;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Sockets;

// One test counts allocations, and tests that run beside it would keep emptying the shared array pool.
[CollectionDefinition(nameof(PolledConnectionTests), DisableParallelization = true)]
[Collection(nameof(PolledConnectionTests))]
public sealed class PolledConnectionTests : IAsyncLifetime, IAsyncDisposable
{
    // More than the buffers of the sockets hold.
    private const int LongBytes = 8 * 1024 * 1024;

    private readonly SocketPair _pair = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory]
    [InlineData(1, 50)]
    [InlineData(2, 32 * 1024)]
    [InlineData(3, 500_000)]
    public async Task An_echo_returns_every_byte_whatever_the_sizes_of_the_writes(ulong seed, int writeBytesMax)
    {
        var random = new Prng(seed);
        var sent = new byte[Math.Min(LongBytes, writeBytesMax * 2000)];
        random.Fill(sent);
        var echo = EchoAsync();
        var receiving = ReceiveAllAsync();
        for (var at = 0; at < sent.Length;)
        {
            var count = Math.Min(sent.Length - at, 1 + random.Next(writeBytesMax));
            at += await _pair.Client.SendAsync(sent.AsMemory(at, count), TestTimeout.Token());
        }

        _pair.Client.Shutdown(SocketShutdown.Send);
        await echo;

        Assert.True((await receiving).AsSpan().SequenceEqual(sent));
    }

    [Fact]
    public void The_system_probes_a_quiet_connection_as_often_as_for_Go()
    {
        var socket = _pair.Server.Socket;

        Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(30, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        Assert.Equal(15, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval));
        Assert.Equal(9, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount));
    }

    [Fact]
    public async Task The_end_is_noticed_if_it_arrives_with_the_last_bytes()
    {
        _pair.Client.Send("last"u8);
        _pair.Client.Shutdown(SocketShutdown.Send);
        await Eventually.TrueAsync(() => _pair.Server.ConnectionClosed.IsCancellationRequested);

        var first = await _pair.Input.ReadAsync(TestTimeout.Token());
        Assert.Equal("last"u8.ToArray(), first.Buffer.ToArray());
        _pair.Input.AdvanceTo(first.Buffer.End);
        Assert.True((await _pair.Input.ReadAsync(TestTimeout.Token())).IsCompleted);
    }

    [Fact]
    public async Task Examined_bytes_come_again_only_with_new_ones_or_a_cancellation()
    {
        _pair.Client.Send("ab"u8);
        var first = await _pair.Input.ReadAsync(TestTimeout.Token());
        _pair.Input.AdvanceTo(first.Buffer.GetPosition(1), first.Buffer.End);

        var waiting = _pair.Input.ReadAsync(TestTimeout.Token());
        Assert.False(waiting.IsCompleted);
        _pair.Input.CancelPendingRead();
        var canceled = await waiting;
        Assert.True(canceled.IsCanceled);
        Assert.Equal("b"u8.ToArray(), canceled.Buffer.ToArray());
        _pair.Input.AdvanceTo(canceled.Buffer.Start, canceled.Buffer.End);

        _pair.Client.Send("c"u8);
        Assert.Equal("bc"u8.ToArray(), (await _pair.Input.ReadAsync(TestTimeout.Token())).Buffer.ToArray());
    }

    [Fact]
    public async Task A_read_whose_token_is_canceled_loses_no_bytes()
    {
        using var source = new CancellationTokenSource();
        var waiting = _pair.Input.ReadAsync(source.Token).AsTask();
        await source.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);

        _pair.Client.Send("a"u8);
        Assert.Equal("a"u8.ToArray(), (await _pair.Input.ReadAsync(TestTimeout.Token())).Buffer.ToArray());
    }

    [Fact]
    public async Task A_flush_waits_for_the_client_and_a_canceled_one_loses_no_bytes()
    {
        var flush = _pair.Output.WriteAsync(new byte[LongBytes], TestTimeout.Token());
        Assert.False(flush.IsCompleted);
        _pair.Output.CancelPendingFlush();
        Assert.True((await flush).IsCanceled);

        var next = _pair.Output.WriteAsync("end"u8.ToArray(), TestTimeout.Token());
        Assert.False(next.IsCompleted);
        var receiving = ReceiveAllAsync();
        Assert.Equal(default, await next);
        await _pair.Server.DisposeAsync();

        Assert.Equal("end"u8.ToArray(), (await receiving)[LongBytes..]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_abort_or_the_end_of_the_poller_ends_the_read_and_the_flush(bool isAbort)
    {
        var read = _pair.Input.ReadAsync(TestTimeout.Token()).AsTask();
        var flush = _pair.Output.WriteAsync(new byte[LongBytes], TestTimeout.Token()).AsTask();

        (isAbort ? _pair.Server.Abort : (Action)_pair.Poller.Dispose)();

        await Assert.ThrowsAsync<ConnectionAbortedException>(() => read);
        Assert.True((await flush).IsCompleted);
        await Eventually.TrueAsync(() => _pair.Server.ConnectionClosed.IsCancellationRequested);
        await Assert.ThrowsAsync<IOException>(ReceiveAllAsync);
    }

    // Kestrel gives no reason when a client has closed its side. A read that went on would take the bytes of the next
    // connection that gets the same descriptor.
    [Fact]
    public async Task After_an_abort_without_a_reason_no_read_uses_the_descriptor()
    {
        var read = _pair.Input.ReadAsync(TestTimeout.Token()).AsTask();

        _pair.Server.Abort(abortReason: null);

        await Assert.ThrowsAsync<ConnectionAbortedException>(() => read);
        Assert.Throws<ConnectionAbortedException>(() => _pair.Input.TryRead(out _));
    }

    [Fact]
    public async Task A_reset_by_the_client_ends_a_read()
    {
        var read = _pair.Input.ReadAsync(TestTimeout.Token()).AsTask();
        _pair.Client.Close(timeout: 0);
        await Assert.ThrowsAsync<ConnectionResetException>(() => read);
    }

    [Fact]
    public async Task A_reset_by_the_client_ends_a_flush()
    {
        var flush = _pair.Output.WriteAsync(new byte[LongBytes], TestTimeout.Token()).AsTask();
        _pair.Client.Close(timeout: 0);
        Assert.True((await flush).IsCompleted);
    }

    [Fact]
    public async Task Closing_with_unread_input_sends_the_last_bytes_without_a_reset()
    {
        _pair.Client.Send(new byte[1000]);
        await Eventually.EqualAsync(1000, () => _pair.Server.Socket.Available);
        _pair.Output.Write("bye"u8);

        await _pair.Server.DisposeAsync();

        Assert.Equal("bye"u8.ToArray(), await ReceiveAllAsync());
    }

    [Fact]
    public void A_read_and_a_flush_allocate_nothing()
    {
        var message = new byte[300];
        Exchange(100);

        // A collection may empty the array pool once. Garbage of the connection would show in every round.
        Assert.InRange(Enumerable.Range(0, 3).Min(_ => Exchange(1000)), 0, 1000);

        long Exchange(int count)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < count; i++)
            {
                _pair.Client.Send(message);
                ReadResult read;
                while (!_pair.Input.TryRead(out read))
                {
                    Thread.Yield();
                }

                _pair.Output.Write(read.Buffer.FirstSpan);
                _pair.Input.AdvanceTo(read.Buffer.End);
                var flush = _pair.Output.FlushAsync();
                Assert.True(flush.IsCompletedSuccessfully && _pair.Client.Receive(message) == message.Length);
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private async Task EchoAsync()
    {
        await _pair.Input.CopyToAsync(_pair.Output, TestTimeout.Token());
        await _pair.Server.DisposeAsync();
    }

    private async Task<byte[]> ReceiveAllAsync()
    {
        using var all = new MemoryStream();
        await using var stream = new NetworkStream(_pair.Client);
        await stream.CopyToAsync(all, TestTimeout.Token());
        return all.ToArray();
    }
}
