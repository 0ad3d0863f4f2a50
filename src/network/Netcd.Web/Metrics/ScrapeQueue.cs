using System.Buffers;
using System.IO.Compression;

namespace Netcd.Web.Metrics;

/// <summary>
/// Writes one metrics page at a time, and gives it to all scrapes that were waiting when the writing began. Otherwise
/// many scrapes would fill the thread pool and the port, and probes would wait behind all of them. Thread safe.
/// </summary>
public sealed class ScrapeQueue(MetricsPage page)
{
    private const int PageBytes = 64 * 1024;

    private readonly TaskScheduler _turns = new ConcurrentExclusiveSchedulerPair(
        TaskScheduler.Default, maxConcurrencyLevel: 1, maxItemsPerTask: 1).ExclusiveScheduler;

    // The pages that are not begun yet, and the number of scrapes that wait for each. Also the lock that guards it.
    private readonly Dictionary<Form, (Task<ReadOnlyMemory<byte>> Page, int Scrapes)> _waiting = [];

    /// <summary>Returns a page whose values are all read after this call.</summary>
    public Task<ReadOnlyMemory<byte>> WriteAsync(bool asOpenMetrics, bool asGzip)
    {
        var form = new Form(asOpenMetrics, asGzip);
        lock (_waiting)
        {
            var next = _waiting.TryGetValue(form, out var waiting) ? waiting.Page : Task.Factory.StartNew(
                () => Write(form), CancellationToken.None, TaskCreationOptions.RunContinuationsAsynchronously, _turns);
            _waiting[form] = (next, waiting.Scrapes + 1);
            return next;
        }
    }

    private ReadOnlyMemory<byte> Write(Form form)
    {
        int scrapes;
        lock (_waiting)
        {
            _waiting.Remove(form, out var waiting);
            scrapes = waiting.Scrapes;
        }

        var text = new ArrayBufferWriter<byte>(PageBytes);
        page.Write(text, form.IsOpenMetrics, scrapes);
        if (!form.IsGzip)
        {
            return text.WrittenMemory;
        }

        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
        {
            gzip.Write(text.WrittenSpan);
        }

        return compressed.ToArray();
    }

    private sealed record Form(bool IsOpenMetrics, bool IsGzip);
}
