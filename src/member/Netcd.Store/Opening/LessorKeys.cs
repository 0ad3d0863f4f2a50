using Netcd.Base;
using Netcd.Store.Leases;

namespace Netcd.Store.Opening;

/// <summary>Attaches keys to their leases. A key whose lease is unknown gets none, as in upstream.</summary>
internal sealed class LessorKeys(Lessor? lessor) : ILeaseKeys
{
    // Without leases, no record needs the lessor's lock.
    private readonly bool _hasLeases = lessor is { Count: > 0 };

    /// <summary>The keys whose last record so far names an unknown lease.</summary>
    public KeyLeases Orphans { get; } = new();

    public void Set(ReadOnlySpan<byte> key, LeaseId lease)
    {
        if (lessor is null)
        {
            return;
        }

        var isAttached = _hasLeases && !lease.IsNone && lessor.Attach(lease, key) == LeaseStatus.Ok;
        if (_hasLeases && !isAttached)
        {
            lessor.Detach(key);
        }

        Orphans.Set(key, isAttached ? LeaseId.None : lease);
    }
}
