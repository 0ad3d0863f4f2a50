using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt.Writing;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// All changes between two backend commits. It fills as the active buffer, is frozen between two log entries, and is
/// then committed as one bbolt transaction while its successor fills.
/// </summary>
/// <remarks>
/// Written by the holder of the write gate, read by any thread. The views that include it count references; the last
/// release returns the memory to the pool.
/// </remarks>
internal sealed class WriteBuffer
{
    private readonly BucketOverlay?[] _overlays = new BucketOverlay?[Buckets.Count];
    private readonly SegmentPool _pool;

    // From the pool; null until the first deletion.
    private List<RemovedRevision>? _deletes;
    private int _references = 1;
    private long _overlayBytes;

    public WriteBuffer(SegmentPool pool)
    {
        _pool = pool;
        Revisions = new RevisionBuffer(pool);
    }

    public RevisionBuffer Revisions { get; }

    /// <summary>The digest of <see cref="Revisions"/>.</summary>
    public RecordDigest Digest { get; set; }

    /// <summary>Whether some of the <see cref="Deletes"/> may be of records that are gone already.</summary>
    public bool MayMissDeletes { get; set; }

    /// <summary>
    /// Old revisions that compaction deletes with this buffer's commit, ascending as in the file. Only for the holder
    /// of the gate and the committer.
    /// </summary>
    public IReadOnlyList<RemovedRevision> Deletes => (IReadOnlyList<RemovedRevision>?)_deletes ?? [];

    /// <summary>
    /// Index of the last log entry whose effects are complete with this buffer; zero if no entry was applied since it
    /// was created.
    /// </summary>
    public LogIndex ConsistentIndex { get; private set; }

    public Term Term { get; private set; }

    /// <summary>The configuration to write with this buffer, if it changed.</summary>
    public ConfState? ConfState { get; set; }

    /// <summary>Approximate memory in use, to decide when to commit.</summary>
    public long DirtyBytes => Revisions.SizeBytes + (Revisions.Count * 32L) + (DeleteCount * 24L) + _overlayBytes;

    public bool IsEmpty => Revisions.Count == 0 && DeleteCount == 0 && _overlayBytes == 0
        && ConsistentIndex == LogIndex.Zero && ConfState is null;

    public int DeleteCount => _deletes?.Count ?? 0;

    /// <summary>The pages that those deletions rewrite. Only compaction uses it.</summary>
    public RewriteCost Rewrites { get; set; }

    public BucketOverlay? OverlayOf(BucketId bucket) => Volatile.Read(ref _overlays[(int)bucket]);

    public void Set(BucketId bucket, ReadOnlySpan<byte> key, byte[]? value)
    {
        Invariant.Check(bucket != BucketId.Key, $"bucket key is written by revision");
        var overlay = _overlays[(int)bucket];
        if (overlay is null)
        {
            overlay = new BucketOverlay();
            Volatile.Write(ref _overlays[(int)bucket], overlay);
        }

        _overlayBytes += overlay.Set(key, value);
    }

    /// <summary>Merges deletions, which must ascend, with the earlier ones.</summary>
    public void Delete(ReadOnlySpan<RemovedRevision> ascending)
    {
        if (ascending.IsEmpty)
        {
            return;
        }

        _deletes ??= _pool.RentDeletes();
        var earlier = _deletes.Count;
        var count = earlier + ascending.Length;
        if (count > _deletes.Capacity && count <= SegmentPool.DeletesKeptMax)
        {
            // Doubling would leave as many bytes of large garbage, which takes a full collection to free.
            _deletes.Capacity = Math.Min(8 * count, SegmentPool.DeletesKeptMax);
        }

        CollectionsMarshal.SetCount(_deletes, count);
        var all = CollectionsMarshal.AsSpan(_deletes);
        for (var i = ascending.Length - 1; i >= 0; i--)
        {
            if (earlier > 0 && all[earlier - 1].Revision > ascending[i].Revision)
            {
                var found = all[..earlier].BinarySearch(ascending[i]);
                var first = found < 0 ? ~found : found;
                all[first..earlier].CopyTo(all[(first + i + 1)..]);
                earlier = first;
            }

            all[earlier + i] = ascending[i];
        }
    }

    public void SetConsistent(LogIndex index, Term term)
    {
        Invariant.Check(index >= ConsistentIndex, $"consistent index goes back from {ConsistentIndex} to {index}");
        ConsistentIndex = index;
        Term = term;
    }

    public void AddReference() => Invariant.Check(Interlocked.Increment(ref _references) > 1);

    public void ReleaseReference()
    {
        var left = Interlocked.Decrement(ref _references);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            Revisions.Release();
            if (_deletes is { } deletes)
            {
                _deletes = null;
                _pool.Return(deletes);
            }
        }
    }
}
