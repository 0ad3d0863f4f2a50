using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Store.Auth;

namespace Netcd.Store.Leases;

/// <content>
/// Whether permissions cover all keys of a lease. Each put and each renewal asks that, so a large lease remembers the
/// permissions that did, until it gets a key that they do not cover.
/// Permissions never change, but are replaced. A check that a new key has overtaken is not remembered.
/// </content>
public sealed partial class Lessor
{
    // Two users may share a lease, and each has one set for reading and one for writing.
    private const int CoveringSetsMax = 4;

    private static int BriefLeaseKeysMax => Knob.Of(16, least: 0);

    /// <summary>Number of keys that were compared with permissions so far.</summary>
    public long KeysChecked { get; private set; }

    /// <summary>Whether permissions cover all keys of a lease; true for an unknown one. Thread safe.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="allowed">The permissions.</param>
    /// <param name="isBrief">Whether to return null instead of looking at more than a few keys.</param>
    public bool? AreKeysIn(LeaseId id, KeyRangeSet allowed, bool isBrief)
    {
        ArgumentNullException.ThrowIfNull(allowed);
        Lease? lease;
        int attachments;
        lock (_lock)
        {
            if (!_leases.TryGetValue(id, out lease) || lease.Keys is null || lease.CoveredBy.Contains(allowed))
            {
                return true;
            }

            var byFirstKeys = AreFirstKeysIn(lease.Keys, allowed);
            if (byFirstKeys is not null || isBrief)
            {
                return byFirstKeys;
            }

            attachments = lease.Attachments;
            KeysChecked += lease.Keys.Count;
        }

        // Renewals need the lock meanwhile.
        if (!Keys(id).All(key => allowed.Covers(key, [])))
        {
            return false;
        }

        lock (_lock)
        {
            if (lease.Attachments == attachments && !lease.CoveredBy.Contains(allowed))
            {
                lease.CoveredBy = [.. lease.CoveredBy.TakeLast(CoveringSetsMax - 1), allowed];
            }
        }

        return true;
    }

    private static void NoteAttached(Lease lease, ReadOnlySpan<byte> key)
    {
        lease.Attachments = unchecked(lease.Attachments + 1);
        foreach (var allowed in lease.CoveredBy)
        {
            if (!allowed.Covers(key, []))
            {
                lease.CoveredBy = Without(lease.CoveredBy, allowed);
            }
        }

        static KeyRangeSet[] Without(KeyRangeSet[] sets, KeyRangeSet one) => Array.FindAll(sets, set => set != one);
    }

    // Null if those are covered, but there are more.
    private bool? AreFirstKeysIn(HashSet<byte[]> keys, KeyRangeSet allowed)
    {
        var left = BriefLeaseKeysMax;
        foreach (var key in keys)
        {
            if (left-- == 0)
            {
                return null;
            }

            KeysChecked++;
            if (!allowed.Covers(key, []))
            {
                return false;
            }
        }

        return true;
    }
}
