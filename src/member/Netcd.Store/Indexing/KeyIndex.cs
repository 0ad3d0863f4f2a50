using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Store.Indexing;

/// <summary>
/// Ordered map from user keys to the revisions at which they changed (etcd's treeIndex). One writer adds changes in
/// ascending revision order. Any number of readers work at the same time and never delay it.
/// </summary>
/// <remarks>
/// A leaf of the <see cref="KeyTree"/> holds each key's newest revision. Earlier ones are in the
/// <see cref="OldRevisions"/>, from which compaction takes superseded revisions without looking at any other key. Keys
/// whose newest revision is a tombstone stay in the tree, and in the <see cref="TombstoneQueue"/>, until a compaction
/// above it. What etcd's keyIndex stores as generations is represented here by the tombstones in a key's chain of
/// revisions. A read specifies a main revision and sees no later change, even during a transaction. After the read, the
/// caller must check that the revision was not compacted.
/// </remarks>
public sealed class KeyIndex
{
    private const int PooledCursorsMax = 64;
    private static int IndexCompactStepMax => Knob.Of(64, least: 1);

    private readonly Lock _poolLock = new();
    private readonly Stack<KeyCursor> _pool = new();
    private KeyHistory _history = new();
    private long _created;

    /// <summary>Grows by one after each put of a key that was not live. Only the writer sets it.</summary>
    internal long Created
    {
        get => Volatile.Read(ref _created);
        set => Volatile.Write(ref _created, value);
    }

    /// <summary>Number of keys live at the newest revision.</summary>
    public long LiveCount => Volatile.Read(ref _history).Tree.LiveCount;

    /// <summary>Bytes allocated for keys and revisions, including free room in slabs.</summary>
    public long AllocatedBytes
    {
        get
        {
            var history = Volatile.Read(ref _history);
            return history.Tree.AllocatedBytes + history.Old.AllocatedBytes + history.Tombstones.Bytes;
        }
    }

    /// <summary>Whether <see cref="Restore"/> has met a later version of a key right after a tombstone.</summary>
    internal bool HasGap { get; private set; }

    /// <summary>For writing and reading a checkpoint.</summary>
    internal KeyHistory History => _history;

    /// <summary>Bytes of tree pages and long keys in use.</summary>
    internal long TreeBytes => _history.Tree.UsedBytes;

    /// <summary>
    /// For tests: called by a cursor between two leaves. If it returns true, the cursor acts as if the tree had
    /// changed.
    /// </summary>
    internal Func<bool>? BetweenLeaves { get; set; }

    /// <summary>Records a put. Writer only; the revision must be above all earlier ones.</summary>
    public PutOutcome Put<TRecord>(ReadOnlySpan<byte> key, Revision revision, scoped ref TRecord record)
        where TRecord : IRecordWriter, allows ref struct
    {
        var history = _history;
        lock (history.Tree.Gate)
        {
            history.Tree.IsRestoring = false;
            var exists = history.Tree.Seek(key, out var before);
            Invariant.Check(!exists || before.Entry.Modified < revision);
            var isLive = exists && !before.IsTombstone;
            var (created, version) = isLive ? (before.CreateRevision, before.Version + 1) : (revision.Main, 1);
            var checksum = record.Write(created, version);
            var older = exists ? history.Old.Append(before, revision.Main) : 0;
            var after = new KeyState(
                revision.Main, created, version, older, CheckedSub(revision), IsTombstone: false, checksum);
            if (exists)
            {
                history.Tree.Update(key, before, after);
            }
            else
            {
                history.Tree.Insert(key, after);
            }

            if (!isLive)
            {
                Created++;
            }

            history.Checksums.Add(revision, checksum);
            return new PutOutcome(after.Entry, isLive ? before.Entry : default, isLive);
        }
    }

    /// <summary>Records a deletion. If the key is not live, returns false and changes nothing. Writer only.</summary>
    public bool TryTombstone<TRecord>(
        ReadOnlySpan<byte> key, Revision revision, scoped ref TRecord record, out IndexEntry previous)
        where TRecord : IRecordWriter, allows ref struct
    {
        var history = _history;
        lock (history.Tree.Gate)
        {
            history.Tree.IsRestoring = false;
            if (!history.Tree.Seek(key, out var before) || before.IsTombstone)
            {
                previous = default;
                return false;
            }

            Invariant.Check(before.Entry.Modified < revision);
            var checksum = record.Write(createRevision: 0, version: 0);
            Bury(history, key, revision, before, checksum);
            history.Checksums.Add(revision, checksum);
            previous = before.Entry;
            return true;
        }
    }

    /// <summary>
    /// When the store is restored at startup, adds the next record of bucket <c>key</c>, in revision order. The first
    /// record of a key may be a version whose predecessors were compacted, or a tombstone. A tombstone of a key that is
    /// not live is only kept for the next compaction. A put has the numbers of its record, whatever precedes it. No
    /// other thread may use the index yet.
    /// </summary>
    /// <param name="key">User key.</param>
    /// <param name="revision">The record's revision.</param>
    /// <param name="isTombstone">Whether the record's key marks it as a tombstone.</param>
    /// <param name="createRevision">From the KeyValue of a put.</param>
    /// <param name="version">From the KeyValue of a put.</param>
    /// <param name="checksum">Of the record.</param>
    public void Restore(
        ReadOnlySpan<byte> key, Revision revision, bool isTombstone, long createRevision, long version, uint checksum)
    {
        var history = _history;
        var tree = history.Tree;
        tree.IsRestoring = true;
        var first = new KeyState(
            revision.Main, createRevision, version, 0, CheckedSub(revision), isTombstone, isTombstone ? 0 : checksum);
        if (!tree.TryAppend(key, first))
        {
            if (tree.Seek(key, out var before))
            {
                HasGap |= before.IsTombstone && !isTombstone && version > 1;
                RestoreLater(history, key, first, before, checksum);
                return;
            }

            tree.Insert(key, first);
        }

        if (isTombstone)
        {
            history.Tombstones.Enqueue(revision, key, checksum);
        }
    }

    /// <summary>
    /// Returns the key's entry at main revision <paramref name="atRevision"/>; false if it was not live then. Thread
    /// safe.
    /// </summary>
    public bool TryGet(ReadOnlySpan<byte> key, long atRevision, out IndexEntry entry)
    {
        var history = Volatile.Read(ref _history);
        if (history.Tree.TryFind(key, out var state))
        {
            return history.TryResolve(state, atRevision, out entry);
        }

        entry = default;
        return false;
    }

    /// <summary>
    /// Number of keys in the range that were live at <paramref name="atRevision"/>. If <paramref name="end"/> is empty,
    /// the range is that key alone; if it is one zero byte, all keys from <paramref name="key"/> on. Thread safe. Takes
    /// O(log n) at the newest revisions. For older ones, the changes since then are subtracted; if there are too many
    /// or they are no longer recorded, the range is walked.
    /// </summary>
    public long Count(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end, long atRevision) =>
        CountWithin(key, end, atRevision, long.MaxValue).GetValueOrDefault();

    /// <summary>Does the same, but returns null if that takes more changes or keys than the given number.</summary>
    public long? CountWithin(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end, long atRevision, long stepsMax)
    {
        var range = new RequestedRange(key, end);
        if (range.IsEmpty)
        {
            return 0;
        }

        if (range.IsSingle)
        {
            return TryGet(key, atRevision, out _) ? 1 : 0;
        }

        var tree = Volatile.Read(ref _history).Tree;
        var count = tree.Count(range, out var position);
        var changesMax = Math.Min(stepsMax, Math.Max(64, count / 2));
        if (tree.Changes.TrySum(range, atRevision, position, changesMax, out var since))
        {
            return count - since;
        }

        using var cursor = OpenCursor(key, end, atRevision, stepsMax);
        count = cursor.CountRest();
        return cursor.HasGivenUp ? null : count;
    }

    /// <summary>
    /// Opens a walk in key order over the keys of a range that were live at <paramref name="atRevision"/>. The caller
    /// must dispose the cursor, which returns it to a pool. The end has the same meaning as in <see cref="Count"/>.
    /// Thread safe.
    /// </summary>
    public KeyCursor OpenCursor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end, long atRevision) =>
        OpenCursor(key, end, atRevision, long.MaxValue);

    /// <summary>Opens a walk that gives up after a number of steps; see <see cref="KeyCursor.HasGivenUp"/>.</summary>
    public KeyCursor OpenCursor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end, long atRevision, long stepsMax)
    {
        KeyCursor? cursor;
        lock (_poolLock)
        {
            _pool.TryPop(out cursor);
        }

        cursor ??= new KeyCursor(this);
        cursor.Open(Volatile.Read(ref _history), new RequestedRange(key, end), atRevision, stepsMax);
        return cursor;
    }

    /// <summary>
    /// Does one step of the compaction at main revision <paramref name="compactRevision"/>: drops up to
    /// <c>removed.Length</c> revisions from the index and returns them in ascending order. If there are fewer, the
    /// compaction is complete. One thread may call this during writes and reads. The cost depends only on what is
    /// removed.
    /// </summary>
    /// <remarks>
    /// The revisions of each key are dropped oldest first, so the index never has a gap in a key's history.
    /// </remarks>
    public int Compact(long compactRevision, Span<RemovedRevision> removed)
    {
        var history = Volatile.Read(ref _history);
        var count = 0;
        var isDone = false;
        var tombstonesEnd = new Revision(compactRevision, 0);
        while (count < removed.Length && !isDone)
        {
            var slice = removed[count..Math.Min(removed.Length, count + IndexCompactStepMax)];
            lock (history.Tree.Gate)
            {
                isDone = DropSuperseded(history, compactRevision, slice, out var dropped)
                    && DropTombstones(history, tombstonesEnd, slice, ref dropped);
                count += dropped;
            }
        }

        history.Checksums.DropBelow(compactRevision);
        removed[..count].Sort();
        return count;
    }

    /// <summary>
    /// For HashKV: whether etcd's keep set at a revision has any element. It lacks a live key that this very revision
    /// has deleted and created again. The caller must prevent compactions in the meantime. Thread safe.
    /// </summary>
    public bool KeepsAny(long hashRevision)
    {
        if (hashRevision <= 0)
        {
            return false;
        }

        // The first key usually decides.
        var live = 0L;
        using (var keys = OpenCursor([], [0], hashRevision))
        {
            for (; keys.MoveNext(); live++)
            {
                if (keys.Current.CreateRevision != hashRevision)
                {
                    return true;
                }
            }
        }

        if (live == 0)
        {
            return false;
        }

        var history = Volatile.Read(ref _history);
        HashSet<Revision> recreated = [];
        lock (history.Tree.Gate)
        {
            history.Tombstones.VisitKeys(hashRevision, key =>
            {
                if (TryGet(key, hashRevision, out var entry))
                {
                    recreated.Add(entry.Modified);
                }
            });
        }

        return live > recreated.Count;
    }

    /// <summary>
    /// For HashKV: adds the revisions at or below <paramref name="compactRevision"/> that are missing in etcd's keep
    /// set at <paramref name="hashRevision"/>, in no particular order. The keep set itself has one element for each key
    /// that was live at that revision. The caller must prevent compactions in the meantime. Thread safe.
    /// </summary>
    public void CollectNotKept(long hashRevision, long compactRevision, ICollection<Revision> notKept)
    {
        ArgumentNullException.ThrowIfNull(notKept);
        var history = Volatile.Read(ref _history);
        var position = history.Old.Head;
        var isDone = false;
        while (!isDone)
        {
            lock (history.Tree.Gate)
            {
                isDone = CollectSuperseded(history.Old, hashRevision, compactRevision, ref position, notKept);
            }
        }

        lock (history.Tree.Gate)
        {
            history.Tombstones.CollectUpTo(Math.Min(hashRevision, compactRevision), notKept);
        }
    }

    /// <summary>
    /// The records of a main revision that a compaction at that revision keeps. It walks over all keys. Thread safe.
    /// </summary>
    internal HashSet<Revision> KeptAt(long main)
    {
        HashSet<Revision> kept = [];
        var history = Volatile.Read(ref _history);
        lock (history.Tree.Gate)
        {
            history.Tombstones.CollectUpTo(main, kept);
        }

        kept.RemoveWhere(tombstone => tombstone.Main < main);
        using var keys = OpenCursor([], [0], main);
        while (keys.MoveNext())
        {
            if (keys.Current.Modified.Main == main)
            {
                kept.Add(keys.Current.Modified);
            }
        }

        return kept;
    }

    internal void Return(KeyCursor cursor)
    {
        lock (_poolLock)
        {
            if (_pool.Count < PooledCursorsMax)
            {
                _pool.Push(cursor);
            }
        }
    }

    /// <summary>Restores a further record of the key that the tree has just found.</summary>
    private static void RestoreLater(
        KeyHistory history, ReadOnlySpan<byte> key, in KeyState record, in KeyState before, uint checksum)
    {
        var revision = record.Entry.Modified;
        Invariant.Check(before.Entry.Modified < revision);
        if (!record.IsTombstone)
        {
            history.Tree.Update(key, before, record with { Older = history.Old.Append(before, record.Main) });
        }
        else if (before.IsTombstone)
        {
            history.Tombstones.Enqueue(revision, key, checksum);
        }
        else
        {
            Bury(history, key, revision, before, checksum);
        }
    }

    /// <summary>Replaces the state of the live key that the tree has just found with a tombstone.</summary>
    private static void Bury(
        KeyHistory history, ReadOnlySpan<byte> key, Revision revision, in KeyState before, uint checksum)
    {
        var older = history.Old.Append(before, revision.Main);
        var after = new KeyState(revision.Main, 0, 0, older, CheckedSub(revision), IsTombstone: true, Checksum: 0);
        history.Tree.Update(key, before, after);
        history.Tombstones.Enqueue(revision, key, checksum);
    }

    /// <summary>
    /// Takes superseded revisions, oldest first; true if none is left. A put is removed if its successor is at or below
    /// the compaction, but only after the tombstones that are older than the put. A superseded tombstone is removed
    /// without being returned, because the tombstone queue returns its record.
    /// </summary>
    private static bool DropSuperseded(
        KeyHistory history,
        long compactRevision,
        Span<RemovedRevision> removed,
        out int dropped)
    {
        dropped = 0;
        var end = new Revision(compactRevision, 0);
        while (history.Old.TryPeek(out var entry) && entry.SupersededBy <= compactRevision)
        {
            // The puts that those tombstones have deleted were superseded before this entry, so they are gone.
            var revision = new Revision(entry.Main, entry.Sub);
            if (!DropTombstones(history, revision < end ? revision : end, removed, ref dropped)
                || dropped == removed.Length)
            {
                return false;
            }

            if (!entry.IsTombstone)
            {
                removed[dropped++] = new RemovedRevision(revision, IsTombstone: false, entry.Checksum);
            }

            history.Old.Drop();
        }

        return true;
    }

    /// <summary>
    /// Takes the tombstones below a revision; true if none is left. One exactly at the compaction is kept, as in etcd
    /// since 3.5.16. If a tombstone is still its key's newest revision, the key is removed as well.
    /// </summary>
    private static bool DropTombstones(
        KeyHistory history,
        Revision below,
        Span<RemovedRevision> removed,
        ref int dropped)
    {
        while (history.Tombstones.TryPeek(out var revision, out var key) && revision < below)
        {
            if (dropped == removed.Length)
            {
                return false;
            }

            removed[dropped++] = new RemovedRevision(revision, IsTombstone: true, history.Tombstones.FirstChecksum);
            if (history.Tree.Seek(key, out var state) && state.IsTombstone && state.Entry.Modified == revision)
            {
                history.Tree.Remove();
            }

            history.Tombstones.Dequeue();
        }

        return true;
    }

    private static bool CollectSuperseded(
        OldRevisions old,
        long hashRevision,
        long compactRevision,
        ref long position,
        ICollection<Revision> notKept)
    {
        for (var i = 0; i < IndexCompactStepMax; i++)
        {
            if (!old.TryAt(position, out var entry) || entry.SupersededBy > hashRevision)
            {
                return true;
            }

            if (entry.Main <= compactRevision && !entry.IsTombstone)
            {
                notKept.Add(new Revision(entry.Main, entry.Sub));
            }

            position++;
        }

        return false;
    }

    private static int CheckedSub(Revision revision)
    {
        Invariant.Check(revision.Sub is >= 0 and <= int.MaxValue);
        return (int)revision.Sub;
    }
}

/// <summary>The effect of a put on its key.</summary>
/// <param name="Current">The key after the put, as its record must state it.</param>
/// <param name="Previous">
/// The key before the put, including earlier changes of the same transaction; valid only if <paramref name="Existed"/>.
/// </param>
/// <param name="Existed">Whether the key was live before the put.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct PutOutcome(IndexEntry Current, IndexEntry Previous, bool Existed);
