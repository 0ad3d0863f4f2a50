using System.Globalization;
using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Cluster;

/// <summary>A histogram of durations, since the start of a member or for the time between two pages.</summary>
/// <param name="Count">The number of durations.</param>
/// <param name="MeanSeconds">Their mean; zero if there are none.</param>
/// <param name="Buckets">For each upper bound, the number of durations up to it.</param>
internal sealed record Durations(double Count, double MeanSeconds, IReadOnlyList<(double Bound, double Count)> Buckets)
{
    /// <param name="name">The metric.</param>
    /// <param name="page">The last page.</param>
    /// <param name="before">An earlier page, whose counts are subtracted; null for the counts since the start.</param>
    /// <param name="peer">The value of the label To; null for a metric without labels.</param>
    public static Durations Of(string name, MetricsSample page, MetricsSample? before = null, string? peer = null)
    {
        double Value(string series) => (page.Value(series) ?? 0) - (before?.Value(series) ?? 0);
        var labels = peer is null ? "" : $"{{To=\"{peer}\"}}";
        var count = Value($"{name}_count{labels}");
        return new Durations(
            count,
            count > 0 ? Value($"{name}_sum{labels}") / count : 0,
            [
                .. page.Series($"{name}_bucket").Where(one => MetricsSample.Label(one.Key, "To") == (peer ?? ""))
                    .Select(one => (BoundOf(one.Key), Value(one.Key))),
            ]);
    }

    /// <summary>Returns the share of the durations above a bound, which should be that of a bucket.</summary>
    public double ShareAbove(double seconds) => Count > 0 && Buckets.Count > 0
        ? 1 - (Buckets.Where(one => one.Bound <= seconds * 1.001).Select(static one => one.Count).DefaultIfEmpty().Max()
            / Count)
        : 0;

    private static double BoundOf(string series) =>
        double.TryParse(MetricsSample.Label(series, "le"), CultureInfo.InvariantCulture, out var bound)
            ? bound
            : double.PositiveInfinity;
}
