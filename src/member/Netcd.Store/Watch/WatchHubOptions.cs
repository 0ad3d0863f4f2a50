using Netcd.Base;
using Netcd.Scheduling;

namespace Netcd.Store.Watch;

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

    /// <summary>
    /// Number of responses that may wait for a slow stream before its watchers fall behind. etcd's channel holds 128.
    /// </summary>
    public int BacklogResponsesMax { get; init; } = 256;

    /// <summary>Bytes of events that may wait for a slow stream, apart from its longest response.</summary>
    public int BacklogBytesMax { get; init; } = 16 * 1024 * 1024;

    /// <summary>The same for all streams together. Beyond it, each stream keeps a 64th of its own limit.</summary>
    public int AllBacklogsBytesMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>Runs the notifier's loop.</summary>
    public IRuntime Runtime { get; init; } = ThreadRuntime.Shared;

    /// <summary>Seed of the jitter of progress notifications.</summary>
    public ulong Seed { get; init; } = 1;
}
