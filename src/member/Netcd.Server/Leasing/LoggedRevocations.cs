using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Server.Requests;

namespace Netcd.Server.Leasing;

/// <summary>
/// Knows up to which entry the leader's log may revoke a lease. A follower can acknowledge a revocation before the
/// leader has applied it, so a renewal, an expiry or a checkpoint must wait for that entry. Leases share a fixed number
/// of slots, which can only make one wait without need. The raft loop writes, and any thread reads.
/// </summary>
/// <remarks>
/// Entries of earlier terms need not be noted, because a lessor renews only after it has applied them all.
/// </remarks>
internal sealed class LoggedRevocations
{
    private readonly ulong[] _last = new ulong[MemberLimits.RevocationSlots];

    /// <summary>Notes the leader's new entries, before any other member gets them.</summary>
    internal void Note(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            if (entry.Type == EntryType.Normal
                && InternalRequestView.KindOf(entry.Data.Span) == InternalRequestKind.LeaseRevoke)
            {
                Volatile.Write(ref SlotOf(LeaseIn(entry.Data.Span)), entry.Index.Value);
            }
        }
    }

    /// <summary>Called when this member begins to lead, because entries of its earlier terms may be gone.</summary>
    internal void Clear() => Array.Clear(_last);

    /// <summary>Returns an index after which no noted entry revokes the lease.</summary>
    internal LogIndex LastFor(LeaseId lease) => new(Volatile.Read(ref SlotOf(lease)));

    private static LeaseId LeaseIn(ReadOnlySpan<byte> data)
    {
        try
        {
            return LeaseIdRequest.Parse(InternalRequestView.Parse(data).Message);
        }
        catch (ProtoException)
        {
            // The applier reports the damage.
            return LeaseId.None;
        }
    }

    // Fibonacci hashing, because members put a counter into some bits of an id, and their own id into others.
    private ref ulong SlotOf(LeaseId lease) =>
        ref _last[(unchecked((ulong)lease.Value * 0x9E37_79B9_7F4A_7C15) >> 32) % (ulong)_last.Length];
}
