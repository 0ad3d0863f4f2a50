using Netcd.Backup.Format;

namespace Netcd.Offline.Continuous;

/// <summary>What went into the database of a restored moment.</summary>
/// <param name="Snapshot">The snapshot that it began with.</param>
/// <param name="Leases">Its leases.</param>
/// <param name="Position">The cluster's state in the last segment that was read; null if none was.</param>
/// <param name="Warnings">What the user should know.</param>
public sealed record BuiltPoint(
    SnapshotName Snapshot, IReadOnlyList<GrantedLease> Leases, ClusterPosition? Position,
    IReadOnlyList<string> Warnings);
