using Netcd.Base.Metrics;
using Netcd.Base.TestBuilds;

namespace Netcd.Server.Loops.Persisting;

/// <summary>How much of the log to keep, and how long to retry a proposal.</summary>
/// <param name="CatchUpEntries">Number of entries kept in memory behind a snapshot, for slow followers.</param>
/// <param name="CatchUpEntriesOnDisk">Number of earlier entries that can be read back from disk for them.</param>
/// <param name="LogBytesMax">Maximum size of the entries in memory, regardless of their number.</param>
/// <param name="SegmentsKept">Segments on disk that may hold such entries; at least one.</param>
/// <param name="RequestTimeoutTicks">Ticks after which nobody waits for a request any more.</param>
/// <param name="SnapshotReleaseTicks">How long to keep the log for a follower that was sent a snapshot.</param>
internal sealed record RaftLoopOptions(
    ulong CatchUpEntries,
    ulong CatchUpEntriesOnDisk,
    long LogBytesMax,
    int SegmentsKept,
    ulong RequestTimeoutTicks,
    ulong SnapshotReleaseTicks)
{
    internal TimeProvider Time { get; init; } = MemberOptions.RealTime;

    internal TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    internal Counter ProposalsFailed { get; init; } = new();

    internal static RaftLoopOptions Of(MemberOptions options) => new(
        options.SnapshotCatchUpEntries,
        Failpoint.KeepsLogAsEtcd ? 0 : options.CatchUpEntriesOnDisk,
        options.RaftLogBytesMax,
        options.WalFilesMax == 0
            ? MemberLimits.SegmentsKept
            : Math.Clamp(options.WalFilesMax - 1, 1, MemberLimits.SegmentsKept),
        (ulong)(options.RequestTimeout / options.TickInterval),
        (ulong)(MemberLimits.SnapshotReleaseDelay / options.TickInterval))
    {
        Time = options.Time,
        ElectionTimeout = options.ElectionTimeout,
        ProposalsFailed = options.Metrics.ProposalsFailed,
    };
}
