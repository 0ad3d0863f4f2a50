using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

public sealed class StreamLagTests
{
    [Theory]
    [InlineData(256)]
    [InlineData(1)]
    public void The_lag_counts_from_the_oldest_unsent_event_in_the_backlog_or_the_history(int backlog)
    {
        using var fixture = new WatchFixture(new WatchHubOptions { BacklogResponsesMax = backlog });
        var stream = fixture.Open(out var sink);
        stream.Create(new WatchRequest { Key = "quiet"u8 });
        stream.Create(new WatchRequest { Key = "a"u8 });
        fixture.Write(("a", "sent"));
        fixture.Run(sink);
        Assert.Equal((2, 0, 0L), Lag());

        // Changes that the stream does not want are no lag.
        sink.Room = 0;
        fixture.Write(("b", "1"));
        fixture.Run(sink);
        Assert.Equal((2, 0, 0L), Lag());

        for (var i = 0; i < 10; i++)
        {
            fixture.Write(("a", $"{i}"));
            fixture.Run(sink);
        }

        Assert.Equal((2, 1, 10L), Lag());

        sink.Room = 3;
        stream.OnWritable();
        var sent = fixture.Run(sink).Sum(response => response.Events.Count);
        Assert.Equal((2, sent < 10 ? 1 : 0, 10L - sent), Lag());

        sink.Room = int.MaxValue;
        stream.OnWritable();
        fixture.Run(sink);
        Assert.Equal((2, 0, 0L), Lag());

        (int, int, long) Lag() => Assert.Single(fixture.Hub.Lags()) is var lag ? (lag.Watchers, lag.SlowWatchers, lag.Revisions) : default;
    }
}
