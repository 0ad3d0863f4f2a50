using System.Buffers;

namespace Netcd.Web.Metrics;

/// <summary>
/// Writes the metrics page for one scrape at a time. Otherwise many scrapes would fill the thread pool's queue, and
/// probes, timers and other requests would wait behind all of them. Each waiting scrape is an open request, so the
/// limits on those limit the queue. Thread safe.
/// </summary>
public sealed class ScrapeQueue(MetricsPage page)
{
    private const int PageBytes = 64 * 1024;

    private readonly TaskScheduler _turns =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, maxConcurrencyLevel: 1, maxItemsPerTask: 1)
            .ExclusiveScheduler;

    /// <summary>Returns a new page. None is written for a scrape that is canceled before its turn.</summary>
    public Task<ReadOnlyMemory<byte>> WriteAsync(bool asOpenMetrics, CancellationToken cancellation) =>
        Task.Factory.StartNew(
            () =>
            {
                var text = new ArrayBufferWriter<byte>(PageBytes);
                page.Write(text, asOpenMetrics);
                return text.WrittenMemory;
            },
            cancellation,
            TaskCreationOptions.RunContinuationsAsynchronously,
            _turns);
}
