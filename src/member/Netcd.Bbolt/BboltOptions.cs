using Netcd.Base.Metrics;

namespace Netcd.Bbolt;

/// <summary>How a database is opened. The defaults are what etcd uses on Linux.</summary>
public sealed record BboltOptions
{
    public const int UsualPageSizeBytes = 4096;
    public const long UsualGrowthBytes = 16L << 20;

    /// <summary>
    /// Opens an existing file without writing to it or looking for free pages. The lock is shared with other readers.
    /// </summary>
    public bool ReadOnly { get; init; }

    /// <summary>
    /// Commits do not wait for the disk (etcd's --unsafe-no-fsync), so a power failure may destroy the file.
    /// </summary>
    public bool NoSync { get; init; }

    /// <summary>Locks the mapped part of the file in memory (bbolt's Mlock). It is an error if that fails.</summary>
    public bool LocksMemory { get; init; }

    /// <summary>
    /// The search for free pages and the check, which read all of the file, do not keep it in resident memory.
    /// </summary>
    public bool ReleasesPages { get; init; }

    /// <summary>
    /// Opening does not search for the free pages, because the caller walks through the file anyway: see
    /// <see cref="BboltDatabase.TakeFreePages"/>. If it does not, the first write transaction searches.
    /// </summary>
    public bool DefersFreePages { get; init; }

    /// <summary>Records how long the phases of a commit take: rebalancing, spilling, writing.</summary>
    public PhaseTimer? CommitPhases { get; init; }

    /// <summary>Takes no flock. For a file that only this process uses, or that a running server has locked.</summary>
    public bool NoLock { get; init; }

    /// <summary>Page size of a new database, a power of two. An existing database keeps its own.</summary>
    public int PageSizeBytes { get; init; } = UsualPageSizeBytes;

    /// <summary>
    /// Address space reserved for mapping the file, in bytes; it costs nothing until the file grows into it. If the
    /// file outgrows it, transactions that begin afterwards use a second, larger mapping.
    /// </summary>
    public long ReserveBytes { get; init; } = 64L << 30;

    /// <summary>How far the file is extended beyond what a commit needs, in bytes (bbolt's AllocSize).</summary>
    public long GrowthBytes { get; init; } = UsualGrowthBytes;
}
