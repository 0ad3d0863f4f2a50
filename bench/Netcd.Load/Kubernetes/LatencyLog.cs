using System.Diagnostics;

namespace Netcd.Load.Kubernetes;

/// <summary>Collects latencies, as <see cref="Stopwatch"/> ticks.</summary>
internal sealed class LatencyLog
{
    /// <summary>A server carries a cluster if the p99 stays below this.</summary>
    public const int LimitMilliseconds = 100;

    public List<long> All { get; } = [];

    /// <summary>How many have reached the limit.</summary>
    public int SlowCount { get; private set; }

    public void Add(long ticks)
    {
        All.Add(ticks);
        SlowCount += ticks >= Stopwatch.Frequency / 1000 * LimitMilliseconds ? 1 : 0;
    }

    public void Clear()
    {
        All.Clear();
        SlowCount = 0;
    }
}
