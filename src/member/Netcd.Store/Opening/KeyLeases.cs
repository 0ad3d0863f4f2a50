using Netcd.Base;

namespace Netcd.Store.Opening;

/// <summary>The leases that the records of keys name, whether or not those leases exist.</summary>
internal sealed class KeyLeases : ILeaseKeys
{
    private readonly Dictionary<byte[], LeaseId> _leases = new(KeyComparer.Instance);

    public LeaseId Get(ReadOnlySpan<byte> key) =>
        _leases.Count > 0 && _leases.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var lease)
            ? lease
            : LeaseId.None;

    public void Set(ReadOnlySpan<byte> key, LeaseId lease)
    {
        if (!lease.IsNone)
        {
            var leases = _leases.GetAlternateLookup<ReadOnlySpan<byte>>();
            leases[key] = lease;
        }
        else if (_leases.Count > 0)
        {
            _leases.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(key);
        }
    }

    public void CopyTo(ILeaseKeys target)
    {
        foreach (var (key, lease) in _leases)
        {
            target.Set(key, lease);
        }
    }
}
