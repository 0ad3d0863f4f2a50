using System.Buffers;
using Netcd.Base;

namespace Netcd.Store.Watch.Events;

/// <summary>
/// The store's history, as watchers read it. Thread safe, even while the applier works. No lock is held between calls.
/// </summary>
public interface IWatchHistory
{
    /// <summary>Main revision up to which every reader of the store sees the changes.</summary>
    long CurrentRevision { get; }

    /// <summary>Main revision below which history is gone (etcd's compactMainRev, initially -1).</summary>
    long CompactRevision { get; }

    /// <summary>
    /// Main revision below which records may be gone. A compaction raises it once <see cref="WatchHub.HasTold"/> allows
    /// that, but a snapshot raises it without waiting.
    /// </summary>
    long RemovedRevision { get; }

    /// <summary>
    /// Visits the records of bucket <c>key</c> from <paramref name="from"/> on whose main revision is at most
    /// <paramref name="toMain"/>, in ascending order, until the visitor returns false.
    /// </summary>
    /// <exception cref="CorruptionException">A record is damaged or missing.</exception>
    void ReadRevisions(Revision from, long toMain, IRevisionVisitor visitor);

    /// <summary>Reports such damage. Returns whether the store goes on, so that only some watchers must end.</summary>
    bool Survives(CorruptionException damage) => false;

    /// <summary>
    /// Appends the stored KeyValue of a key at a main revision. Returns false and appends nothing if the key was not
    /// live then, or if a compaction has begun to remove its record.
    /// </summary>
    bool TryReadAt(ReadOnlySpan<byte> key, long atRevision, IBufferWriter<byte> destination);
}
