using Netcd.Backup.Catalog;
using Netcd.Backup.Format;

namespace Netcd.Backup.Replay;

/// <summary>A moment that a backup covers.</summary>
/// <param name="Span">The span that it lies in.</param>
/// <param name="Revision">The latest revision at that moment.</param>
/// <param name="Time">The time; null for the moment at which the revision was written.</param>
/// <param name="Warning">Tells the user if this may not be the moment that was meant.</param>
public sealed record RestorePoint(RestorableSpan Span, long Revision, DateTimeOffset? Time, string? Warning = null)
{
    public ClusterMoment Moment => new(Revision, Time ?? DateTimeOffset.MinValue);

    /// <summary>The snapshots from which the moment can be reached, newest first.</summary>
    public IEnumerable<SnapshotName> Snapshots =>
        Span.Snapshots.Reverse().Where(one => one.Revision <= Revision && (Time is null || one.Time <= Time));
}
