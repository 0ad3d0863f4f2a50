using Netcd.Base;

namespace Netcd.Mvcc.Watch;

/// <summary>Settings of a <see cref="WatchHub"/>; the defaults are etcd's.</summary>
public sealed record WatchHubOptions
{
    public ulong ClusterId { get; init; }

    public MemberId MemberId { get; init; }

    /// <summary>Largest response of a watcher that asked for fragments: max request bytes plus 512 KiB.</summary>
    public int FragmentLimitBytes { get; init; } =
        FlagDefaults.RequestBytesMax + FlagDefaults.MessageOverheadBytes;

    /// <summary>
    /// Maximum length of the events in one response: the largest message, minus its head. The events of one revision
    /// are never split, unless the watcher wants fragments.
    /// </summary>
    public int ResponseBytesMax { get; init; } = int.MaxValue - 1024;

    /// <summary>Interval of progress notifications; up to a tenth is added at random.</summary>
    public TimeSpan ProgressInterval { get; init; } = FlagDefaults.WatchProgressInterval;

    /// <summary>Bytes of recent changes kept for the notifier. If it is further behind, it reads history.</summary>
    public int RecentBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>Seed of the jitter of progress notifications.</summary>
    public ulong Seed { get; init; } = 1;
}
