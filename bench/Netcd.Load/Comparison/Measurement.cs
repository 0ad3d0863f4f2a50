using Netcd.Load.Workloads;

namespace Netcd.Load.Comparison;

/// <summary>
/// One server's figures for one scenario. CPU time is per 100,000 requests (or events, lists or starts, depending on
/// what the scenario counts). Times are in milliseconds, memory is in bytes.
/// </summary>
internal sealed record Measurement(
    double PerSecond, double P50Milliseconds, double P99Milliseconds, double CpuSecondsPer100k, long PeakRssBytes)
{
    public IReadOnlyList<LoadFigure> Figures { get; init; } = [];

    /// <summary>The number of requests that were measured.</summary>
    public long Requests { get; init; }
}
