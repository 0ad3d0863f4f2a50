using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

/// <summary>Ranges with the same events share their responses' bodies.</summary>
public sealed class OverlappingRangeTests
{
    private const int Ranges = 500;

    [Fact]
    public void Ranges_of_a_slow_stream_catch_up_together_and_each_gets_its_own_events()
    {
        using var fixture = new WatchFixture(new WatchHubOptions { BacklogBytesMax = 4000 });
        var stream = fixture.Open(out var sink);
        foreach (var key in (string[])["m", "m", "b", "z"])
        {
            fixture.Write((key, new string('v', 100)));
        }

        // All have three events. The last range has "z" instead of "b".
        for (var i = 0; i <= Ranges; i++)
        {
            var (key, end) = i < Ranges ? ($"a{i:d3}", "n") : ("c", "zz");
            stream.Create(new WatchRequest
            {
                Key = WatchFixture.Bytes(key), RangeEnd = WatchFixture.Bytes(end), StartRevision = 2,
            });
        }

        var seen = new List<SeenResponse>();
        for (var round = 0; round < 4 * Ranges; round++)
        {
            sink.Room = 1;
            stream.OnWritable();
            seen.AddRange(fixture.Run(sink));
        }

        var keys = seen.SelectMany(response => response.Events, (response, change) => (response.WatchId, change.Key))
            .ToLookup(pair => pair.WatchId, pair => pair.Key);
        Assert.All(Enumerable.Range(0, Ranges + 1), id => Assert.Equal(["m", "m", id < Ranges ? "b" : "z"], keys[id]));
        Assert.InRange(fixture.History.RecordsRead, 4, 20);
    }
}
