using System.Collections.Concurrent;
using System.Net.Sockets;
using Netcd.Grpc.Dialing;
using Netcd.TestKit;

namespace Netcd.Grpc.Tests;

public sealed class SharedLookupsTests
{
    [Fact]
    public async Task Hanging_look_ups_take_one_thread_for_each_name_and_none_of_the_pool()
    {
        using var answers = new ManualResetEventSlim();
        var asked = new ConcurrentQueue<(string Name, bool IsOnPool)>();
        var lookups = new SharedLookups<string>(LookUp, runningMax: 2);
        using var impatient = new CancellationTokenSource();
        var givenUp = lookups.FindAsync("a", impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => givenUp);

        Task<string>[] waiting = [lookups.FindAsync("a", TestTimeout.Token()), lookups.FindAsync("b", TestTimeout.Token())];
        await Assert.ThrowsAsync<SocketException>(() => lookups.FindAsync("c", TestTimeout.Token()));
        answers.Set();

        Assert.Equal(["A", "B"], await Task.WhenAll(waiting));
        Assert.Equal([("a", false), ("b", false)], asked.Order());

        string LookUp(string name)
        {
            asked.Enqueue((name, Thread.CurrentThread.IsThreadPoolThread));
            answers.Wait(TestTimeout.Token());
            return name.ToUpperInvariant();
        }
    }

    [Fact]
    public async Task Neither_answers_nor_failures_are_remembered()
    {
        var count = 0;
        var lookups = new SharedLookups<int>(
            _ => ++count == 2 ? throw new SocketException((int)SocketError.HostNotFound) : count, runningMax: 1);

        Assert.Equal(1, await lookups.FindAsync("a", TestTimeout.Token()));
        await Assert.ThrowsAsync<SocketException>(() => lookups.FindAsync("a", TestTimeout.Token()));
        Assert.Equal(3, await lookups.FindAsync("a", TestTimeout.Token()));
    }
}
