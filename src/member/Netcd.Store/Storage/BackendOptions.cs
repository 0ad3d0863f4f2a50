using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Store.Checksums;

namespace Netcd.Store.Storage;

/// <summary>Settings for the commits of a <see cref="Backend"/>, and its limits.</summary>
public sealed record BackendOptions
{
    /// <summary>
    /// Longest time for which changes stay in memory before they are committed. The log makes them durable until then.
    /// A longer interval saves page writes and syncs, a shorter one saves replay at startup.
    /// </summary>
    public TimeSpan CommitInterval { get; init; } = FlagDefaults.BackendCommitInterval;

    /// <summary>
    /// Changes in memory that start a commit before the interval ends. Up to twice as much is in memory at once, plus
    /// the pages written from it. With 30 MB of puts per second, this leads to as many commits as etcd's interval of
    /// 100 ms.
    /// </summary>
    public long DirtyBytesMax { get; init; } = 4 << 20;

    /// <summary>
    /// Revisions in memory that start a commit before the interval ends (--backend-batch-limit). The limits in bytes
    /// also apply.
    /// </summary>
    public int DirtyRevisionsMax { get; init; } = int.MaxValue;

    /// <summary>
    /// Changes in memory at which writers wait for the commit in progress. A disk that is slower than the writers thus
    /// slows them down instead of filling the memory.
    /// </summary>
    public long DirtyBytesLimit { get; init; } = 64 << 20;

    /// <summary>
    /// Number of commits for which a slow reader may keep a state. After that, the part that it has yet to read is
    /// copied if it is small.
    /// </summary>
    public int PinnedCommitsMax { get; init; } = 8;

    /// <summary>Memory for all copies for slow readers, in bytes. Further copies go to disk.</summary>
    public long CopiedOutBytesMax { get; init; } = 256 << 20;

    /// <summary>
    /// File size at which writes are rejected; negative for no limit. Readers must not make the file grow to it.
    /// </summary>
    public long QuotaBytes { get; init; } = FlagDefaults.QuotaBytes;

    /// <summary>Address space reserved for the file (bbolt's initial map size); 0 means the engine's default.</summary>
    public long ReservedBytes { get; init; }

    /// <summary>Runs the store's background loop, and long work such as a defragmentation.</summary>
    public IRuntime Runtime { get; init; } = ThreadRuntime.Shared;

    /// <summary>The syncs of the member's log, to which long jobs yield.</summary>
    public LogSyncs LogSyncs { get; init; } = LogSyncs.WithoutLog();

    /// <summary>Is told of damage; null if it is only thrown.</summary>
    public IDamageSink? Damage { get; init; }

    /// <summary>Records how long the phases of a commit take: rebalancing, spilling, writing.</summary>
    public PhaseTimer? CommitPhases { get; init; }

    /// <summary>Locks the mapped part of the file in memory (--memory-mlock).</summary>
    public bool LocksMemory { get; init; }

    /// <summary>True for <c>--unsafe-no-fsync</c>: commits do not sync.</summary>
    public bool NoSync { get; init; }
}
