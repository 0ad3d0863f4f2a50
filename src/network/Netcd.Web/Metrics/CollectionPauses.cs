namespace Netcd.Web.Metrics;

/// <summary>
/// How long garbage collections have stopped all threads, in the form of Go's summary: quantiles of the last observed
/// collections, and the sum and number of all. Each scrape observes the last collection.
/// </summary>
internal sealed class CollectionPauses
{
    private const int KeptMax = 256;

    private static readonly (string Text, double Value)[] Quantiles =
        [("0", 0), ("0.25", 0.25), ("0.5", 0.5), ("0.75", 0.75), ("1", 1)];

    private readonly Lock _lock = new();
    private readonly Queue<double> _seconds = new();
    private long _lastSeen;

    /// <summary>Returns the lines for a scrape.</summary>
    public IEnumerable<(string Suffix, string Labels, double Value)> Read()
    {
        var sorted = Look();
        foreach (var (text, quantile) in Quantiles)
        {
            var value = sorted.Length == 0 ? 0 : sorted[(int)Math.Round(quantile * (sorted.Length - 1))];
            yield return ("", $"quantile=\"{text}\"", value);
        }

        yield return ("_sum", "", GC.GetTotalPauseDuration().TotalSeconds);
        yield return ("_count", "", GC.CollectionCount(0));
    }

    private double[] Look()
    {
        var last = GC.GetGCMemoryInfo(GCKind.Any);
        lock (_lock)
        {
            if (last.Index > _lastSeen)
            {
                _lastSeen = last.Index;
                _seconds.Enqueue(last.PauseDurations[0].TotalSeconds);
                if (_seconds.Count > KeptMax)
                {
                    _seconds.Dequeue();
                }
            }

            return [.. _seconds.Order()];
        }
    }
}
