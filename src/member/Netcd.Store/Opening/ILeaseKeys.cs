using Netcd.Base;

namespace Netcd.Store.Opening;

/// <summary>
/// Learns the keys' leases while a store is opened. A later call for a key overrides the earlier ones.
/// </summary>
internal interface ILeaseKeys
{
    void Set(ReadOnlySpan<byte> key, LeaseId lease);
}
