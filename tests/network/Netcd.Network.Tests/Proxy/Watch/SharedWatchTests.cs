using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Tests.Support;
using Netcd.Proxy.Watch;
using Netcd.TestKit;

namespace Netcd.Proxy.Tests.Watch;

/// <summary>Watch calls that share the watches of a real member.</summary>
public sealed class SharedWatchTests
{
    [Fact]
    public async Task Future_and_compacted_watches_of_one_client_do_not_block_the_progress_of_another()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await proxy.PutAsync("x");
        var revision = await proxy.PutAsync("x");
        await proxy.Client.Kv.CompactAsync(revision);
        var odd = proxy.Open();
        await odd.CreateAsync("a", start: 1_000_000);
        await odd.CreateAsync("b", start: revision + 1);
        await odd.CreateAsync("c", start: 1);
        await Eventually.TrueAsync(() => odd.Seen.Exists(static answer => answer.Canceled));

        var plain = proxy.Open();
        await plain.CreateAsync("c");
        plain.RequestProgress();
        await Eventually.EqualAsync(2, () => plain.Seen.Count);
        Assert.Equal((-1, revision), (plain.Seen[1].WatchId, plain.Seen[1].Header.Revision));
    }

    [Fact]
    public async Task A_progress_request_right_behind_the_first_create_request_is_answered()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open();
        var created = stream.CreateAsync("a");
        stream.RequestProgress();
        await created;
        await Eventually.TrueAsync(() => stream.Seen.Count == 2 || stream.Output.End is not null);
        Assert.Equal([0L, -1], stream.Seen.Select(static answer => answer.WatchId));
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(30, true)]
    public async Task A_cancel_request_for_each_watcher_may_wait_beyond_the_limit(int cancels, bool isEnded)
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var stream = proxy.Open(requestsMax: 4);
        for (var id = 0; id < 21; id++)
        {
            await stream.CreateAsync("a");
        }

        // The call's loop stays in its first answer until all requests have arrived.
        stream.Output.Hold(() => Array.ForEach([.. Enumerable.Range(1, cancels)], stream.Cancel));

        Assert.Equal(isEnded ? CallStatus.TooManyRequests : null, stream.Output.End);
        if (!isEnded)
        {
            await Eventually.EqualAsync(cancels, () => stream.Seen.Count(static answer => answer.Canceled));
            var revision = await proxy.PutAsync("a");
            await Eventually.TrueAsync(() => stream.Revisions(0).Contains(revision));
        }
    }

    [Fact]
    public async Task Events_that_wait_for_a_client_survive_a_compaction()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var (slow, quick) = (proxy.Open(), proxy.Open());
        await slow.CreateAsync("a");
        await quick.CreateAsync("a");
        slow.Output.Room = 0;
        long[] written = [await proxy.PutAsync("a"), await proxy.PutAsync("a")];
        await Eventually.EqualAsync(2, () => quick.Revisions(0).Count);
        await proxy.Client.Kv.CompactAsync(await proxy.PutAsync("b"));
        slow.MakeRoom(int.MaxValue);
        await Eventually.TrueAsync(() => slow.Revisions(0).Count == 2 || slow.Seen.Exists(static one => one.Canceled));
        Assert.Equal(written, slow.Revisions(0));
    }

    [Fact]
    public async Task A_compacted_watch_does_not_take_along_a_watcher_that_joined_it()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await proxy.PutAsync("x");
        var revision = await proxy.PutAsync("x");
        await proxy.Client.Kv.CompactAsync(revision);
        var output = new RecordedOutput();
        var stream = new WatchOutput(output.Call());
        ProxyWatcher[] watchers = [Watcher(0, 1), Watcher(1, revision)];
        Array.ForEach(watchers, proxy.Hub.Add);
        await Eventually.TrueAsync(() => output.Taken.Exists(static one => one.WatchId == 1 && !one.Created));
        Assert.Equal([0L], output.Taken.Where(static one => one.Canceled).Select(static one => one.WatchId));

        ProxyWatcher Watcher(long id, long start) => new(
            stream, id, new WatchCreateRequest { Key = ByteString.CopyFromUtf8("x"), StartRevision = start },
            ForwardedCaller.Nobody);
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    [InlineData(4UL)]
    public async Task Random_watchers_get_every_event_once_and_progress_that_is_neither_early_nor_lower(ulong seed)
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var random = new Prng(seed);
        ClientStream[] streams = [proxy.Open(), proxy.Open(), proxy.Open()];
        var written = new List<(string Key, long Revision)>();
        var revision = 1L;
        for (var step = 0; step < 400; step++)
        {
            var (stream, key) = (streams[random.Next(streams.Length)], $"k{random.Next(3)}");
            switch (random.Next(100))
            {
                case < 55:
                    // A few large values fill the queue of a stream without room, so that watchers are set aside.
                    revision = await proxy.PutAsync(key, random.Percent(6) ? 500_000 : 1);
                    written.Add((key, revision));
                    break;
                case < 65:
                    stream.MakeRoom(int.MaxValue);
                    await stream.CreateAsync(key, random.Percent(50) ? 0 : Math.Max(1, revision + 5 - random.Next(30)));
                    break;
                case < 85:
                    stream.RequestProgress();
                    break;
                default:
                    stream.MakeRoom(random.Next(3));
                    break;
            }
        }

        for (var i = 0; i < 6; i++)
        {
            revision = await proxy.PutAsync("other");
        }

        foreach (var stream in streams)
        {
            stream.MakeRoom(int.MaxValue);
            await Eventually.TrueAsync(() =>
            {
                stream.RequestProgress();
                return stream.Seen[^1] is { WatchId: -1 } last && last.Header.Revision == revision;
            });
            stream.Check(written);
        }
    }
}
