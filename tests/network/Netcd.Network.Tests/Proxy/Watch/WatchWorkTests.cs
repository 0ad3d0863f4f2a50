using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Tests.Support;
using Netcd.Proxy.Watch;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Watch;

/// <summary>The work and the memory that one client's watchers can cost.</summary>
public sealed class WatchWorkTests
{
    private const int Watchers = 300;

    [Fact]
    public async Task A_progress_request_checks_each_watcher_a_few_times()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        for (var i = 0; i < Watchers - 1; i++)
        {
            stream.Create($"k{i}");
        }

        // The request waits for the last watcher, and each further request of the client wakes the loop.
        var revision = await proxy.PutAsync("other");
        stream.Create("late", start: revision + 2);
        stream.RequestProgress();
        for (var i = 0; i < Watchers; i++)
        {
            stream.Create("b", end: "a");
        }

        await stream.SeesAsync(2 * Watchers);
        await proxy.PutAsync("other");
        await stream.SeesAsync((2 * Watchers) + 1);
        Assert.InRange(stream.ProgressChecks, Watchers, 10 * Watchers);
    }

    [Fact]
    public async Task Progress_requests_that_wait_share_one_round()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        var turns = stream.Turns.Creating;
        for (var i = 0; i < WatchTurns.AtOnce; i++)
        {
            await turns.WaitAsync();
        }

        // All requests wait, because the connection has no turn to create a watcher.
        for (var i = 0; i < Watchers; i++)
        {
            stream.Create($"k{i}");
            stream.RequestProgress();
        }

        Assert.Empty(stream.Seen);
        turns.Release(WatchTurns.AtOnce);

        await stream.SeesAsync(Watchers + 1);
        Assert.InRange(stream.ProgressChecks, Watchers, 10 * Watchers);
        Assert.Equal(WatchTurns.AtOnce, turns.CurrentCount);
    }

    [Fact]
    public async Task Watchers_that_cannot_share_a_watch_try_only_a_few_broadcasts()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var time = TimeProvider.System;
        var range = new RangeWatch(proxy.Client, new ProxyMetrics(static () => 0, time), time, static _ => { });
        var output = new WatchOutput(new RecordedOutput().Call());
        var watchers = Enumerable.Range(0, Watchers).Select(i => Watcher(output, 1_000_000 - i)).ToList();
        foreach (var watcher in watchers)
        {
            Assert.True(range.TryAdd(watcher));
            await watcher.Answered;
        }

        watchers.ForEach(range.Remove);
        Assert.InRange(range.BroadcastsTried, Watchers, 2 * Watchers * ProxyLimits.BroadcastsTriedMax);
        Assert.False(range.TryAdd(Watcher(output, 0)));
    }

    [Fact]
    public async Task Ranges_are_removed_when_their_watchers_are_compacted_or_their_client_leaves()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await proxy.PutAsync("a");
        await proxy.Client.Kv.CompactAsync(await proxy.PutAsync("a"));
        var stream = proxy.Open();
        stream.Create("compacted", start: 1);
        stream.Create("a");
        await stream.SeesAsync(3);
        await Eventually.EqualAsync(1, () => proxy.Hub.Count);
        stream.Close();
        await Eventually.EqualAsync(0, () => proxy.Hub.Count);
    }

    [Fact]
    public async Task A_shared_watch_does_not_keep_the_stream_of_its_first_watcher_in_memory()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stays = Watcher(new WatchOutput(new RecordedOutput().Call()), 1);
        var left = JoinAndLeave(proxy.Hub, stays);
        await stays.Answered;
        await Eventually.TrueAsync(() =>
        {
            GC.Collect();
            return !left.IsAlive;
        });
        proxy.Hub.Remove(stays);
    }

    [Fact]
    public async Task The_size_of_the_waiting_requests_is_limited()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        var end = new string('a', 1024 * 1024);
        var count = (ProxyLimits.WatchRequestBytesMax / end.Length) + 2;
        for (var i = 1; i <= count; i++)
        {
            stream.Create("b", start: -1, end: end);
            await stream.SeesAsync(i);
        }

        // The call's loop stays in its first answer.
        Assert.Null(stream.Output.End);
        stream.Output.Hold(() =>
        {
            for (var i = 0; i < count; i++)
            {
                stream.Create("b", start: -1, end: end);
            }
        });
        Assert.Equal(CallStatus.TooManyRequests, stream.Output.End);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference JoinAndLeave(ProxyWatchHub hub, ProxyWatcher stays)
    {
        var output = new WatchOutput(new RecordedOutput().Call());
        var first = Watcher(output, 1);
        hub.Add(first);
        hub.Add(stays);
        hub.Remove(first);
        return new WeakReference(output);
    }

    private static ProxyWatcher Watcher(WatchOutput output, long start) => new(
        output, start, new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a"), StartRevision = start },
        ForwardedCaller.Nobody);
}
