using System.Collections.Concurrent;
using Netcd.Grpc.Server.Accepting;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests;

/// <summary>One connection does not keep a thread from the others.</summary>
public sealed class FairnessTests
{
    private const string Poller = "sockets";

    [Fact]
    public async Task Slow_requests_that_arrive_together_leave_the_poller_and_keep_their_order()
    {
        const int Calls = 200;
        var time = new ManualTime();
        var calls = new ConcurrentQueue<(byte Number, string? Thread)>();
        var slow = new UnaryHandler((in _, message, reply, _) =>
        {
            calls.Enqueue((message[0], Thread.CurrentThread.Name));
            time.Suspend(TimeSpan.FromMilliseconds(1));
            reply.Message(0);
            return CallStep.Done;
        });
        await using var server = await TestServer.StartAsync(
            time: time, table: new MethodTable([new Method(TestMethods.Service, "Slow", slow)]));
        await using var client = await RawHttp2.OpenAsync(server);
        await client.ReadUntilAsync(RawHttp2.Settings);
        using var frames = new MemoryStream();
        await using var recording = RawHttp2.Recording(frames);
        for (var i = 0; i < Calls; i++)
        {
            await recording.CallAsync((2 * i) + 1, "Slow", [(byte)i]);
        }

        await client.WriteAsync(frames.ToArray());
        await client.ReadStreamAsync((2 * Calls) - 1);

        Assert.Equal(Enumerable.Range(0, Calls), calls.Select(static call => (int)call.Number));
        Assert.InRange(calls.Count(static call => call.Thread == Poller), 0, Calls / 4);
    }

    [Fact]
    public async Task A_loop_whose_operations_never_wait_gives_up_its_thread()
    {
        var limit = new InlineLimit();

        Assert.NotEqual(Poller, await StartOnPoller(async () =>
        {
            // If the pool is faster than the await, the loop keeps its thread until the next attempt.
            for (var i = 0; i < 1_000_000 && Thread.CurrentThread.Name == Poller; i++)
            {
                Assert.Equal(i, await limit.After(ValueTask.FromResult(i)));
            }

            return Thread.CurrentThread.Name;
        }));
    }

    [Fact]
    public async Task A_failed_read_continues_off_the_poller() => Assert.NotEqual(Poller, await StartOnPoller(() =>
    {
        var read = new TaskCompletionSource<int>();
        var reading = ReadAsync(read.Task);
        read.SetException(new IOException());
        return reading;
    }));

    private static async Task<string?> ReadAsync(Task<int> read)
    {
        try
        {
            await new PoolHop(null).After(new ValueTask<int>(read));
            throw new InvalidOperationException("the read did not fail");
        }
        catch (IOException)
        {
            return Thread.CurrentThread.Name;
        }
    }

    private static Task<string?> StartOnPoller(Func<Task<string?>> work)
    {
        var started = new TaskCompletionSource<Task<string?>>();
        new Thread(() => started.SetResult(work())) { Name = Poller }.Start();
        return started.Task.Unwrap();
    }
}
