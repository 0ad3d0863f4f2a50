using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Revisions without a gap, each of which can be restored.</summary>
/// <param name="Snapshots">At least one snapshot, oldest first. The span begins with it.</param>
/// <param name="Segments">Consecutive segments. The first ones may lie before the span.</param>
/// <param name="Last">The end of the span.</param>
public sealed record RestorableSpan(
    IReadOnlyList<SnapshotName> Snapshots, IReadOnlyList<ChangesName> Segments, ClusterMoment Last)
{
    public int Timeline => Snapshots[0].Timeline;

    /// <summary>The cluster's ID in hex; null if no segment of the timeline was read.</summary>
    public string? ClusterId { get; init; }

    /// <summary>
    /// If the span ends while the writer was catching up: the time at which its last revisions arrived. They were
    /// written at some time between <see cref="Last"/> and this.
    /// </summary>
    public DateTimeOffset? BehindUntil { get; init; }

    public ClusterMoment First => new(Snapshots[0].Revision, Snapshots[0].Time);

    public bool Contains(long revision) => revision >= First.Revision && revision <= Last.Revision;

    public bool Contains(DateTimeOffset time) => time >= First.Time && time <= Last.Time;

    public override string ToString() =>
        $"revisions {First.Revision} to {Last.Revision} of timeline {Timeline}, "
        + $"from {TimeText.Of(First.Time)} to {TimeText.Of(Last.Time)}";
}
