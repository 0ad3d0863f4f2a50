using Netcd.Base;

namespace Netcd.Server.Loops;

/// <summary>When a member defragments by itself: the flags that begin with --auto-defrag.</summary>
public sealed record DefragmentRule
{
    private static readonly TimeSpan CheckIntervalMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CheckIntervalMax = TimeSpan.FromSeconds(10);

    /// <summary>The least share of the file that free pages must have.</summary>
    public int FreePercent { get; init; } = FlagDefaults.DefragmentFreePercent;

    /// <summary>The least size that they must have.</summary>
    public long FreeBytes { get; init; } = (long)FlagDefaults.DefragmentFreeMegabytes << 20;

    /// <summary>When a defragmentation may begin. One that has begun is finished.</summary>
    public DailyWindow Window { get; init; }

    /// <summary>The least time from the end of one defragmentation by this rule to the next.</summary>
    public TimeSpan Interval { get; init; } = FlagDefaults.DefragmentInterval;

    /// <summary>Time between two checks. Many fit into an interval, so that the leader gets its turn.</summary>
    public TimeSpan CheckInterval =>
        TimeSpan.FromTicks(Math.Clamp(Interval.Ticks / 20, CheckIntervalMin.Ticks, CheckIntervalMax.Ticks));

    /// <summary>
    /// The free space that the disk must have. The copy fills its pages to 90 %, so it can be larger than the pages in
    /// use. Meanwhile the log grows, and a member ends if its log finds the disk full.
    /// </summary>
    public static long RoomBytes(long inUseBytes, long segmentBytes) =>
        inUseBytes + (inUseBytes / 4) + (3 * segmentBytes);

    public bool IsMetBy(long sizeBytes, long inUseBytes) =>
        sizeBytes - inUseBytes is var free && free >= FreeBytes && free * 100 >= sizeBytes * FreePercent;
}
