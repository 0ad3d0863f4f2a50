using System.Globalization;
using System.IO.Compression;
using Netcd.TestKit;
using Netcd.Web.Metrics;

namespace Netcd.Web.Tests.Metrics;

public sealed class ScrapeQueueTests
{
    private const string Served = "promhttp_metric_handler_requests_total{code=\"200\"}";

    private readonly MetricsPage _page = new();

    [Fact]
    public async Task Scrapes_that_arrive_while_a_page_is_written_share_the_next_one()
    {
        using var resumed = new ManualResetEventSlim();
        var written = 0;
        _page.AddGauge("pages", "Waits.", () =>
        {
            var number = Interlocked.Increment(ref written);
            resumed.Wait(TestTimeout.Token());
            return number;
        });
        var queue = new ScrapeQueue(_page);
        var first = ReadAsync(queue, "pages");
        await Eventually.EqualAsync(1, () => Volatile.Read(ref written));

        var later = Enumerable.Range(0, 1000).Select(_ => ReadAsync(queue, "pages")).ToList();
        resumed.Set();

        Assert.Equal(1, await first);
        Assert.All(await Task.WhenAll(later), static number => Assert.Equal(2, number));
        Assert.Equal(1001, await ReadAsync(queue, Served));
    }

    [Fact]
    public async Task Each_scrape_gets_its_form_and_sees_all_earlier_changes()
    {
        var changes = 0;
        _page.AddGauge("changes", "Grows.", () => Volatile.Read(ref changes));
        var queue = new ScrapeQueue(_page);

        await Parallel.ForAsync(0, 1000, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, _) =>
        {
            var before = Interlocked.Increment(ref changes);
            Assert.InRange(await ReadAsync(queue, "changes", i % 2 == 0, i % 3 == 0), before, 1000);
        });

        Assert.Equal(1000, await ReadAsync(queue, Served));
    }

    private static async Task<double> ReadAsync(
        ScrapeQueue queue, string series, bool asOpenMetrics = false, bool asGzip = false)
    {
        using var bytes = new MemoryStream((await queue.WriteAsync(asOpenMetrics, asGzip)).ToArray());
        using var reader = new StreamReader(asGzip ? new GZipStream(bytes, CompressionMode.Decompress) : bytes);
        var lines = (await reader.ReadToEndAsync()).Split('\n');
        Assert.Equal(asOpenMetrics, lines.Contains("# EOF"));
        var line = lines.Single(one => one.StartsWith($"{series} ", StringComparison.Ordinal));
        return double.Parse(line[series.Length..], CultureInfo.InvariantCulture);
    }
}
