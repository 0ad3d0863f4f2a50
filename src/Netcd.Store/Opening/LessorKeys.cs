using Netcd.Base;
using Netcd.Store.Leases;

namespace Netcd.Store.Opening;

/// <summary>Attaches keys to their leases. One that is unknown has no effect, as in upstream.</summary>
internal sealed class LessorKeys(Lessor lessor) : ILeaseKeys
{
    /// <summary>Returns null if no key can have a lease.</summary>
    public static LessorKeys? Of(Lessor? lessor) => lessor is { Count: > 0 } ? new LessorKeys(lessor) : null;

    public void Set(ReadOnlySpan<byte> key, LeaseId lease)
    {
        if (lease.IsNone || lessor.Attach(lease, key) != LeaseStatus.Ok)
        {
            lessor.Detach(key);
        }
    }
}
