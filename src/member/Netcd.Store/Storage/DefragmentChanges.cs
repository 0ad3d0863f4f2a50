using Netcd.Base;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// The changes that commits make while a defragmentation copies: keys of the small buckets, and deleted revisions. New
/// revisions need not be recorded, because they follow the last copied one. Guarded by the commit gate.
/// </summary>
internal sealed class DefragmentChanges
{
    private readonly HashSet<(BucketId Bucket, byte[] Key)> _changedKeys = new(BucketKeyComparer.Instance);
    private readonly List<RemovedRevision> _deletes = [];

    public IReadOnlyCollection<(BucketId Bucket, byte[] Key)> Keys => _changedKeys;

    public IReadOnlyList<RemovedRevision> Deletes => _deletes;

    public void Record(WriteBuffer committed)
    {
        _deletes.AddRange(committed.Deletes);
        for (var id = 0; id < Buckets.Count; id++)
        {
            foreach (var (key, _) in committed.OverlayOf((BucketId)id)?.Sorted() ?? [])
            {
                _changedKeys.Add(((BucketId)id, key));
            }
        }

        // Every commit writes these in addition to the overlays.
        _changedKeys.Add((BucketId.Meta, MetaBucket.ConsistentIndexKey.ToArray()));
        _changedKeys.Add((BucketId.Meta, MetaBucket.TermKey.ToArray()));
        _changedKeys.Add((BucketId.Meta, MetaBucket.ConfStateKey.ToArray()));
    }

    private sealed class BucketKeyComparer : IEqualityComparer<(BucketId Bucket, byte[] Key)>
    {
        public static readonly BucketKeyComparer Instance = new();

        public bool Equals((BucketId Bucket, byte[] Key) x, (BucketId Bucket, byte[] Key) y) =>
            x.Bucket == y.Bucket && KeyComparer.Instance.Equals(x.Key, y.Key);

        public int GetHashCode((BucketId Bucket, byte[] Key) obj) =>
            HashCode.Combine(obj.Bucket, KeyComparer.Instance.GetHashCode(obj.Key));
    }
}
