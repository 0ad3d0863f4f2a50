using System.Diagnostics;

namespace Netcd.Load.Workloads;

/// <summary>The result of a run. Latencies are sorted <see cref="Stopwatch"/> ticks.</summary>
internal sealed record LoadResult(long Requests, TimeSpan Elapsed, long[] Latencies, IReadOnlyList<string> Errors)
{
    public double PerSecond => Requests / Elapsed.TotalSeconds;

    public IReadOnlyList<LoadFigure> Figures { get; init; } = [];

    /// <summary>Returns the result of a run without errors, from one latency for each request.</summary>
    public static LoadResult Of(IReadOnlyCollection<long> latencies, TimeSpan elapsed) =>
        new(latencies.Count, elapsed, [.. latencies.Order()], []);

    /// <summary>Returns the latency in milliseconds that this share of the requests did not exceed.</summary>
    public double Percentile(double share) =>
        Latencies.Length == 0
            ? 0
            : Stopwatch.GetElapsedTime(0, Latencies[(int)(share * (Latencies.Length - 1))]).TotalMilliseconds;
}
