namespace Netcd.Store.Mvcc;

/// <summary>The answer to a request for the hash of the key space.</summary>
/// <param name="Status">Whether the revision could be hashed.</param>
/// <param name="Hash">The hash, if it could.</param>
/// <param name="CurrentRevision">The store's revision at the time.</param>
public readonly record struct HashResult(StoreStatus Status, KeyValueHash Hash, long CurrentRevision);
