using Netcd.TestKit;
using Netcd.Web.Metrics;

namespace Netcd.Web.Tests.Metrics;

public sealed class ScrapeQueueTests
{
    [Fact]
    public async Task Scrapes_wait_without_a_thread_and_canceled_ones_are_skipped()
    {
        using var resumed = new ManualResetEventSlim();
        using var gone = new CancellationTokenSource();
        var written = 0;
        var page = new MetricsPage();
        page.AddGauge("slow", "Waits.", () =>
        {
            Interlocked.Increment(ref written);
            resumed.Wait(TestTimeout.Token());
            return 0;
        });
        var queue = new ScrapeQueue(page);
        var first = queue.WriteAsync(asOpenMetrics: false, CancellationToken.None);
        var canceled = Enumerable.Range(0, 1000).Select(_ => queue.WriteAsync(false, gone.Token)).ToList();
        var last = queue.WriteAsync(asOpenMetrics: false, CancellationToken.None);

        // This runs behind the scrapes in the thread pool's queue.
        await Task.Factory.StartNew(
            gone.Cancel, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
        resumed.Set();

        Assert.All(await Task.WhenAll(first, last), static text => Assert.False(text.IsEmpty));
        Assert.All(canceled, static scrape => Assert.True(scrape.IsCanceled));
        Assert.Equal(2, written);
    }
}
