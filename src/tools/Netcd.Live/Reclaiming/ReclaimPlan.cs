namespace Netcd.Live.Reclaiming;

/// <summary>What was found in a cluster, and the steps that reclaim its space.</summary>
/// <param name="Cluster">The members and alarms.</param>
/// <param name="Contents">What fills the store; null if the cluster was refused before the scan.</param>
public sealed record ReclaimPlan(ClusterSpace Cluster, StoreContents? Contents)
{
    public SpaceCause Cause { get; init; }

    /// <summary>The revision to compact at; 0 for no compaction.</summary>
    public long CompactAt { get; init; }

    /// <summary>Whether the options keep old revisions that a compaction could remove.</summary>
    public bool KeepsHistory { get; init; }

    /// <summary>The members to defragment, in order.</summary>
    public IReadOnlyList<MemberSpace> Defragments { get; init; } = [];

    /// <summary>The members whose files are to lose all old values.</summary>
    public IReadOnlyList<MemberSpace> Erases { get; init; } = [];

    /// <summary>Whether secrets of Kubernetes were seen whose present value is plain. Only an erasure looks.</summary>
    public bool HasPlainSecrets { get; init; }

    /// <summary>Whether the alarm is to be disarmed, if all files have room by then.</summary>
    public bool Disarms { get; init; }

    /// <summary>What the steps cannot overcome. If there are no steps, it is the reason for that.</summary>
    public ReclaimObstacle? Obstacle { get; init; }

    public bool HasSteps => CompactAt > 0 || Defragments.Count > 0 || Disarms;
}
