using Netcd.Base;
using Netcd.Store.Checkpoints;

namespace Netcd.Store.Mvcc;

/// <summary>Settings of an <see cref="MvccStore"/>.</summary>
public sealed record StoreOptions
{
    /// <summary>
    /// The longest pause after a slice that ends no batch of deletions: one that waits for the watchers, one of the
    /// index or the hash, or one that the budget cuts short. There may be such a slice for every few megabytes, so a
    /// long <see cref="CompactionSlicePause"/> would make a compaction last for minutes.
    /// </summary>
    internal static readonly TimeSpan ShortSlicePause = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// Number of records that one slice of compaction deletes (etcd's batch limit). Before that, a slice drops at most
    /// three times as many from the index. Requests get their turn between two slices.
    /// </summary>
    public int CompactionSliceRecords { get; init; } = FlagDefaults.CompactionBatchRecords;

    /// <summary>
    /// Pause between two slices, so that the writer never waits for more than one (etcd's sleep interval).
    /// </summary>
    public TimeSpan CompactionSlicePause { get; init; } = FlagDefaults.CompactionPause;

    /// <summary>
    /// Whether a compaction computes the hash that members compare (etcd's --compact-hash-check-enabled). This reads
    /// the whole key bucket, while the compaction itself reads only the leaves of dead records.
    /// </summary>
    public bool CompactionHashEnabled { get; init; }

    /// <summary>If null, checkpoints are neither read, written nor deleted.</summary>
    public CheckpointOptions? Checkpoints { get; init; }

    /// <summary>Called now and then while a large file is scanned, with the bytes read and the file's size.</summary>
    public Action<long, long>? Scanning { get; init; }
}
