namespace Netcd.Backup.Format;

/// <summary>
/// The difference between two lists of the cluster's leases. No watch reports leases, so the backup asks for the list.
/// </summary>
/// <param name="Since">A moment before the earlier list.</param>
/// <param name="Until">A moment after the later list.</param>
/// <param name="IsComplete">Whether <paramref name="Granted"/> has all leases, and the others are revoked.</param>
/// <param name="Granted">The new leases.</param>
/// <param name="Revoked">The leases that were revoked or have expired.</param>
public sealed record LeaseChange(
    ClusterMoment Since, ClusterMoment Until, bool IsComplete, IReadOnlyList<GrantedLease> Granted,
    IReadOnlyList<long> Revoked);
