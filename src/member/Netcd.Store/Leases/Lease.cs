using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Store.Auth;

namespace Netcd.Store.Leases;

/// <summary>One lease. All members are guarded by the lessor's lock.</summary>
internal sealed class Lease(LeaseId id, long ttlSeconds)
{
    /// <summary>Expiry of a lease that does not count down.</summary>
    public static readonly TimeSpan Never = TimeSpan.MaxValue;

    public LeaseId Id { get; } = id;

    /// <summary>The granted TTL in seconds, at least the minimum.</summary>
    public long TtlSeconds { get; } = ttlSeconds;

    /// <summary>Remaining seconds at the last checkpoint; 0 if there is none.</summary>
    public long CheckpointSeconds { get; set; }

    /// <summary>Checkpoints that were taken from the lessor, and are neither applied nor refused yet.</summary>
    public int CheckpointsPending { get; set; }

    /// <summary>Expiry on the lessor's clock; <see cref="Never"/> unless the lessor is primary.</summary>
    public TimeSpan Expiry { get; set; } = Never;

    /// <summary>When the lessor must check this lease: at its expiry, or later while it is being revoked.</summary>
    public TimeSpan WakeAt { get; set; } = Never;

    /// <summary>Index in the <see cref="LeaseHeap"/>; -1 if it is not in it.</summary>
    public int HeapIndex { get; set; } = -1;

    /// <summary>Set when the revocation begins. From then on the lease cannot be renewed.</summary>
    public bool IsRevoking { get; set; }

    /// <summary>Attached keys, in the arrays of the lessor's key map. Null until the first key is attached.</summary>
    public HashSet<byte[]>? Keys { get; set; }

    /// <summary>Counts the keys that were ever attached. It may wrap around.</summary>
    public int Attachments { get; set; }

    /// <summary>A few sets of permissions that are known to cover all keys, the oldest first.</summary>
    public KeyRangeSet[] CoveredBy { get; set; } = [];

    /// <summary>Set while a renewal waits for the decision about the expired lease.</summary>
    public Completion<LeaseStatus>? Decision { get; set; }

    /// <summary>Seconds from which a new primary counts down.</summary>
    public long RemainingSeconds => CheckpointSeconds > 0 ? CheckpointSeconds : TtlSeconds;
}
