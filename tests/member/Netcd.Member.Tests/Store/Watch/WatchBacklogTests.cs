using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

/// <summary>Watchers whose stream has no room for a while, or whose changes did not fit into the hub's queue.</summary>
public sealed class WatchBacklogTests
{
    [Fact]
    public void Changes_missing_from_the_queue_reach_synced_watchers_although_a_compaction_follows()
    {
        using var fixture = new WatchFixture(new WatchHubOptions { RecentBytesMax = -1 });
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "quiet"u8 });
        stream.Create(new WatchRequest { Key = "a"u8, PrevKv = true });
        fixture.Run(sink);
        fixture.Write(("a", "1"));
        fixture.Write(("a", null));
        fixture.Write(("b", "1"));
        fixture.History.CompactRevision = 4;
        Assert.False(fixture.Hub.HasTold(4));

        var seen = fixture.Run(sink);
        Assert.DoesNotContain(seen, response => response.Canceled);
        Assert.Equal(fixture.History.Events[..2], seen.SelectMany(response => response.Events));
        Assert.True(fixture.Hub.HasTold(4));
    }

    [Fact]
    public void A_snapshot_without_the_missing_changes_cancels_the_watchers_that_may_need_them()
    {
        using var fixture = new WatchFixture();
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "a"u8 });
        stream.Create(new WatchRequest { Key = "a"u8, StartRevision = 3 });
        fixture.Run(sink);
        fixture.History.Write(("a", "1"));
        fixture.History.Write(("a", "2"));
        fixture.History.Compact(3);
        fixture.Hub.Reset(3);

        Assert.Equal(
            [(0L, 3L, 0), (1, 0, 1)],
            fixture.Run(sink).Select(r => (r.WatchId, r.CompactRevision, r.Events.Count)).Order());
    }

    [Fact]
    public void Events_behind_a_large_one_survive_a_compaction()
    {
        using var fixture = new WatchFixture(new WatchHubOptions { BacklogBytesMax = 1000 });
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "a"u8, PrevKv = true });
        fixture.Run(sink);
        sink.Room = 0;
        foreach (var value in (string[])["1", "2", "3", new string('v', 300_000)])
        {
            fixture.Write(("a", value));
        }

        fixture.Write(("b", "1"));
        stream.Create(new WatchRequest { Key = "b"u8 });
        fixture.Hub.Settle();
        fixture.Write(("b", "2"));
        fixture.Write(("c", "1"));
        fixture.Hub.Settle();
        fixture.History.Compact(8);

        Assert.Equal(
            [2L, 3, 4, 5, 7], Drain(fixture, stream, sink).SelectMany(r => r.Events).Select(e => e.ModRevision));
    }

    [Fact]
    public void Events_behind_a_large_one_survive_a_compaction_although_another_stream_has_used_up_the_limit()
    {
        using var fixture = new WatchFixture(
            new WatchHubOptions { BacklogBytesMax = 6400, AllBacklogsBytesMax = 10_000 });
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "a"u8 });
        fixture.Open(out var stalled).Create(new WatchRequest { Key = "b"u8 });
        fixture.Run(sink);
        (sink.Room, stalled.Room) = (0, 0);
        fixture.Write(("b", new string('v', 20_000)));
        foreach (var value in (string[])[new string('v', 1000), "1", "2"])
        {
            fixture.Write(("a", value));
        }

        fixture.Hub.Settle();
        fixture.History.Compact(5);
        Assert.Equal([3L, 4, 5], Drain(fixture, stream, sink).SelectMany(r => r.Events).Select(e => e.ModRevision));
    }

    [Fact]
    public void Events_that_a_filter_omits_do_not_put_a_watcher_behind()
    {
        using var fixture = new WatchFixture(new WatchHubOptions { BacklogResponsesMax = 0 });
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "a"u8, Filters = WatchFilters.NoDelete });
        fixture.Run(sink);
        sink.Room = 0;
        fixture.Write(("a", "1"));
        fixture.Write(("a", null));
        fixture.Hub.Settle();
        Assert.Equal(0, fixture.Hub.SlowWatcherCount);
        fixture.Write(("a", "2"));
        fixture.Hub.Settle();
        Assert.Equal(1, fixture.Hub.SlowWatcherCount);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_large_revision_is_not_read_again_for_each_watcher_of_a_slow_stream(long start)
    {
        const int Watchers = 600;
        using var fixture = new WatchFixture();
        var stream = fixture.Open(out var sink);
        (string, string?)[] changes = [.. Enumerable.Range(0, Watchers).Select(i => ($"{i:d3}/k", (string?)"v"))];
        if (start > 0)
        {
            fixture.Write(changes);
        }

        for (var i = 0; i < Watchers; i++)
        {
            stream.Create(new WatchRequest
            {
                Key = WatchFixture.Bytes($"{i:d3}/"), RangeEnd = WatchFixture.Bytes($"{i:d3}0"), StartRevision = start,
            });
        }

        sink.Room = start > 0 ? 0 : Watchers;
        fixture.Run(sink);
        if (start == 0)
        {
            fixture.Write(changes);
        }

        Assert.Equal(Watchers, Drain(fixture, stream, sink).Sum(response => response.Events.Count));
        Assert.InRange(fixture.History.RecordsRead, 0, 4 * Watchers);
    }

    [Fact]
    public void Stalled_streams_together_hold_no_more_than_the_limit_of_the_member()
    {
        using var fixture = new WatchFixture(
            new WatchHubOptions { BacklogBytesMax = 6400, AllBacklogsBytesMax = 10_000 });
        var streams = Enumerable.Range(0, 10).Select(i => (Calls: fixture.Open(out var sink), Sink: sink)).ToArray();
        for (var i = 0; i < streams.Length; i++)
        {
            streams[i].Calls.Create(new WatchRequest { Key = WatchFixture.Bytes($"{i}") });
            fixture.Run(streams[i].Sink);
            streams[i].Sink.Room = 0;
        }

        for (var i = 0; i < 200; i++)
        {
            fixture.Write(($"{i % 10}", new string('v', 1000)));
        }

        fixture.Hub.Settle();

        // Each stream may hold its longest response, and one that crosses its share.
        Assert.InRange(fixture.Hub.EventsSent, 20, 22);
        foreach (var (calls, sink) in streams)
        {
            Assert.Equal(20, Drain(fixture, calls, sink).Sum(response => response.Events.Count));
        }
    }

    [Fact]
    public void A_watcher_catches_up_although_another_keeps_the_backlog_from_becoming_empty()
    {
        using var fixture = new WatchFixture();
        var stream = fixture.Open(out var sink);
        fixture.Write(("old", "1"));
        stream.Create(new WatchRequest { Key = "busy"u8 });
        fixture.Run(sink);
        sink.Room = 0;
        fixture.Write(("busy", "1"));
        stream.Create(new WatchRequest { Key = "old"u8, StartRevision = 2 });
        var seen = new List<SeenResponse>();
        for (var i = 0; i < 10; i++)
        {
            fixture.Write(("busy", "1"));
            sink.Room = 1;
            stream.OnWritable();
            seen.AddRange(fixture.Run(sink));
        }

        Assert.Contains(seen.SelectMany(response => response.Events), change => change.Key == "old");
    }

    // Lets the client read one message at a time.
    private static List<SeenResponse> Drain(WatchFixture fixture, WatchStream stream, TestSink sink)
    {
        var seen = fixture.Run(sink);
        while (sink.HasRefused)
        {
            (sink.HasRefused, sink.Room) = (false, 1);
            stream.OnWritable();
            seen.AddRange(fixture.Run(sink));
        }

        return seen;
    }
}
