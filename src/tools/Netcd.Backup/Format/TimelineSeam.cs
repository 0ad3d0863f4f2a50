namespace Netcd.Backup.Format;

/// <summary>
/// A place where a timeline was continued, although no hash could show that the cluster still had its history. A
/// snapshot follows. A restore that crosses the seam compares its result with the proof.
/// </summary>
/// <param name="Moment">The last revision before the seam, and the time at which the writer continued.</param>
/// <param name="Proof">The cluster's hash of that revision after the seam; null if it gave none.</param>
public sealed record TimelineSeam(ClusterMoment Moment, HistoryProof? Proof = null)
{
    /// <summary>Whether the seam lies between a snapshot and a later moment.</summary>
    public bool Separates(SnapshotName snapshot, ClusterMoment moment) =>
        snapshot.Time < Moment.Time && !moment.IsAtOrBefore(Moment);
}
