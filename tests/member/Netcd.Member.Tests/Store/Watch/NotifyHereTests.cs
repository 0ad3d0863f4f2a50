using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

/// <summary>The applier sends a few short events itself, and leaves everything else to the notifier.</summary>
public sealed class NotifyHereTests : IDisposable
{
    private readonly WatchFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(4, 1, 10,     false, true)]
    [InlineData(5, 1, 10,     false, false)] // Too many watchers.
    [InlineData(1, 9, 10,     false, false)] // Too many changes.
    [InlineData(1, 1, 70_000, false, false)] // Too many bytes.
    [InlineData(1, 1, 10,     true,  false)] // Compression.
    public void Each_event_arrives_once_and_only_cheap_ones_at_once(
        int watchers, int changes, int valueBytes, bool compresses, bool isAtOnce)
    {
        var sink = Watch(watchers);
        sink.Compresses = compresses;

        Write([.. Enumerable.Range(0, changes).Select(i => ($"k{i}", (string?)new string('v', valueBytes)))]);

        Assert.Equal(isAtOnce ? watchers * changes : 0, sink.Take().Sum(response => response.Events.Count));
        Assert.Equal(isAtOnce ? 0 : watchers * changes, _fixture.Run(sink).Sum(response => response.Events.Count));
    }

    [Fact]
    public void The_applier_does_not_search_among_thousands_of_ranges()
    {
        var sink = Watch(1);
        var crowd = _fixture.Open(out var unused);
        for (var i = 0; i < 3000; i++)
        {
            crowd.Create(new WatchRequest { Key = WatchFixture.Bytes($"x{i}"), RangeEnd = "y"u8 });
        }

        _fixture.Run(unused);
        Write(("k1", "v"));
        Assert.Empty(sink.Take());
        Assert.Single(_fixture.Run(sink));

        crowd.Close();
        _fixture.Run(unused);
        Write(("k2", "v"));
        Assert.Single(sink.Take());
    }

    [Fact]
    public void A_cheap_event_does_not_overtake_one_that_waits_for_the_notifier()
    {
        var sink = Watch(1);

        Write(("k1", new string('v', 70_000)));
        Write(("k2", "v"));

        Assert.Empty(sink.Take());
        Assert.Equal([2L, 3], _fixture.Run(sink).Select(response => response.Revision));
    }

    [Fact]
    public void Requests_and_the_applier_wait_for_a_round_that_takes_several_steps()
    {
        const int Revisions = 20_000;
        var stream = _fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "k"u8 });
        _fixture.Run(sink);
        for (var i = 0; i < Revisions; i++)
        {
            _fixture.Write(($"other{i % 100}", "v"));
        }

        stream.RequestProgress();
        _fixture.Hub.Step();
        Write(("k", "v"));

        Assert.Empty(sink.Take());
        Assert.Equal(
            [(Revisions + 1L, 0), (Revisions + 2L, 1)],
            _fixture.Run(sink).Select(response => (response.Revision, response.Events.Count)));
    }

    [Fact]
    public void A_long_previous_value_is_left_to_the_notifier()
    {
        var previous = new string('v', 70_000);
        Write(("k", previous));
        var sink = Watch(1, prevKv: true);

        Write(("k", null));

        Assert.Empty(sink.Take());
        Assert.Equal(
            [new SeenEvent(true, "k", 0, 3, 0, "", previous)], _fixture.Run(sink).SelectMany(response => response.Events));
    }

    private TestSink Watch(int watchers, bool prevKv = false)
    {
        var stream = _fixture.Open(out var sink);
        for (var i = 0; i < watchers; i++)
        {
            stream.Create(new WatchRequest { Key = WatchFixture.Bytes("k"), RangeEnd = WatchFixture.Bytes("l"), PrevKv = prevKv });
        }

        Assert.Equal(watchers, _fixture.Run(sink).Count);
        return sink;
    }

    private void Write(params (string Key, string? Value)[] changes)
    {
        _fixture.WriteUnpublished(changes);
        _fixture.Hub.NotifyHere(_fixture.History.CurrentRevision);
    }
}
