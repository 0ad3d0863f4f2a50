namespace Netcd.Live.Reclaiming;

/// <summary>What was done of a plan.</summary>
/// <param name="Cluster">The members and alarms when they were last seen.</param>
public sealed record ReclaimResult(ClusterSpace Cluster)
{
    /// <summary>The revision up to which the history is gone; 0 if no compaction was confirmed.</summary>
    public long CompactedAt { get; init; }

    public IReadOnlyList<MemberSpace> Defragmented { get; init; } = [];

    /// <summary>The members whose own files have no old value any more.</summary>
    public IReadOnlyList<MemberSpace> Erased { get; init; } = [];

    public bool HasDisarmed { get; init; }

    /// <summary>Why the work has stopped, or the store is still full; null after a success.</summary>
    public ReclaimObstacle? Obstacle { get; init; }
}
