using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

public sealed class PacedReaderTests
{
    [Theory]
    [InlineData(100,    100,    100)]
    [InlineData(100,    70,     40)]
    [InlineData(100,    50,     0)]
    [InlineData(100,    0,      0)]
    [InlineData(60_000, 60_000, 1000)]
    public void A_read_leaves_the_cluster_alone_for_half_of_the_time(int stretch, int waited, int rest) =>
        Assert.Equal(rest, PacedReader.RestAfter(TimeSpan.FromMilliseconds(stretch), TimeSpan.FromMilliseconds(waited)).TotalMilliseconds);
}
