using Netcd.Base;

namespace Netcd.Store.Opening;

/// <summary>The keys whose lease was missing when the store was opened. Immutable.</summary>
/// <remarks>
/// A client may grant a lease with that ID again. As in etcd, the key then belongs to it only after the next start. So
/// a checkpoint must keep the ID, and until then it is no damage that the lease lacks the key.
/// </remarks>
internal sealed class OrphanedKeys
{
    private readonly KeyLeases _leases = new();
    private readonly long _openedRevision;

    public OrphanedKeys(KeyLeases leases, long openedRevision)
    {
        // The original has had room for the keys of every revoked lease in the history.
        leases.CopyTo(_leases);
        _openedRevision = openedRevision;
    }

    /// <summary>Returns the missing lease of a key; none if the key has changed since the store was opened.</summary>
    public LeaseId LeaseOf(ReadOnlySpan<byte> key, long modRevision) =>
        modRevision <= _openedRevision ? _leases.Get(key) : LeaseId.None;
}
