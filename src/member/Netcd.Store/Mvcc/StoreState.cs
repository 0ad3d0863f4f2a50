using Netcd.Base;
using Netcd.Store.Checkpoints;
using Netcd.Store.Indexing;
using Netcd.Store.Opening;
using Netcd.Store.Ranges;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// The contents of a store: one backend with its index and counters. Replaced as a whole when a snapshot arrives, so
/// that readers of the old contents can finish undisturbed.
/// </summary>
internal sealed class StoreState(Backend backend, KeyIndex index, OrphanedKeys orphans)
{
    // Main revision of the last finished write transaction; 1 before the first. Set by the writer, read by any thread.
    private long _currentRevision = 1;

    // Main revision of the last accepted compaction, -1 before the first. It is raised before anything is removed. A
    // reader that finds it not above its own revision after using the index has therefore missed nothing.
    private long _compactRevision = -1;

    // Main revision of the last compaction that has begun to remove records.
    private long _removedRevision = -1;

    public Backend Backend { get; } = backend;

    public KeyIndex Index { get; } = index;

    public PageCounts PageCounts { get; } = new();

    public OrphanedKeys Orphans { get; } = orphans;

    /// <summary>
    /// Held during a slice of compaction, and while the store is hashed, which must not overlap with one.
    /// </summary>
    public Lock CompactionGate { get; } = new();

    public DeadRevisions Dead { get; } = new();

    /// <summary>The checkpoint that the backend names. After the start, it belongs to the checkpointer.</summary>
    public Checkpoint? Checkpoint { get; set; }

    /// <summary>Whether the index comes from a checkpoint, and the file has yet to be scanned.</summary>
    public bool IsUnchecked { get; set; }

    public long CurrentRevision
    {
        get => Volatile.Read(ref _currentRevision);
        set
        {
            Invariant.Check(value >= _currentRevision, $"revision {_currentRevision} goes back to {value}");
            Volatile.Write(ref _currentRevision, value);
        }
    }

    public long CompactRevision
    {
        get => Volatile.Read(ref _compactRevision);
        set
        {
            Invariant.Check(value > _compactRevision, $"compact revision {_compactRevision} goes back to {value}");
            Volatile.Write(ref _compactRevision, value);
        }
    }

    /// <summary>
    /// Records below this main revision may be gone; at most <see cref="CompactRevision"/>. Raised before the first of
    /// them is removed.
    /// </summary>
    public long RemovedRevision
    {
        get => Volatile.Read(ref _removedRevision);
        set => Volatile.Write(ref _removedRevision, value);
    }
}
