namespace Netcd.Store.Mvcc;

/// <summary>The answer to a request for the hash of the key space.</summary>
/// <param name="Status">Whether the revision could be hashed.</param>
/// <param name="Hash">The hash, if it could.</param>
/// <param name="CurrentRevision">The store's revision at the time.</param>
public readonly record struct HashResult(StoreStatus Status, KeyValueHash Hash, long CurrentRevision)
{
    /// <summary>
    /// Whether an equal member may answer differently. As in etcd, a revision without keys has two hashes after an
    /// earlier compaction: the one that its own compaction stores, and the one that is computed until then.
    /// So has one that has deleted and created all of its keys. Set only for a request for the newest revision.
    /// </summary>
    public bool IsAmbiguous { get; init; }
}
