using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Chooses the files that are not needed to restore any moment from some time on.</summary>
public sealed class Retention(BackupCatalog catalog)
{
    public static readonly TimeSpan UsualKeep = TimeSpan.FromDays(7);

    // A daily run deletes a snapshot up to this much later than a continuous one.
    private static readonly TimeSpan UsualLag = TimeSpan.FromDays(2);

    /// <summary>How long the place keeps moments; zero for ever, and null if that is not known.</summary>
    /// <remarks>
    /// A lost head makes it unknown. The head of an early release does not say either. If that place has more than the
    /// usual retention leaves, its runs were given a longer one.
    /// </remarks>
    public TimeSpan? Remembered => catalog switch
    {
        { Head.Keep: { } keep } => keep,
        { Head.KeepSince: not null } or { Head: null, IsEmpty: false } => null,
        { Spans: [.., var span] } when Before(span.Last.Time - UsualKeep - UsualLag).Skip(1).Any() => null,
        _ => UsualKeep,
    };

    /// <summary>Returns the snapshots before which no moment since a time lies, newest first.</summary>
    /// <remarks>After a step of the clock, a timeline can have earlier times than the one before it.</remarks>
    public IEnumerable<SnapshotName> Before(DateTimeOffset keepFrom) => catalog.Snapshots
        .TakeWhile(one => one.Time <= keepFrom
            && !catalog.Spans.Any(span => span.Timeline < one.Timeline && span.Last.Time > keepFrom))
        .Reverse();

    /// <summary>Returns the files to delete. In this order, the backup is whole after each deletion.</summary>
    /// <param name="oldest">The oldest snapshot that stays; null to keep all.</param>
    public IReadOnlyList<string> Expired(SnapshotName? oldest)
    {
        // A segment that was left out stays while it has revisions that no other has.
        var superseded = catalog.Superseded
            .Where(segment => segment.Timeline < oldest?.Timeline || segment.Last <= LastOf(segment.Timeline)?.Last)
            .Select(static segment => segment.ToString());
        if (oldest is null)
        {
            return [.. superseded];
        }

        // The last segment of a timeline stays, because the next run continues from it.
        var last = LastOf(oldest.Timeline);
        return
        [
            .. superseded,
            .. catalog.Snapshots.TakeWhile(snapshot => snapshot != oldest).Select(static one => one.ToString()),
            .. catalog.Chained.TakeWhile(segment => segment != last && IsBefore(segment, oldest))
                .Select(static one => one.ToString()),
        ];
    }

    /// <summary>Whether a segment is deleted when a snapshot becomes the oldest.</summary>
    public static bool IsBefore(ChangesName segment, SnapshotName snapshot) => segment.Timeline < snapshot.Timeline
        || (segment.Timeline == snapshot.Timeline && segment.Last <= snapshot.Revision && segment.End < snapshot.Time);

    private ChangesName? LastOf(int timeline) => catalog.Chained.LastOrDefault(one => one.Timeline == timeline);
}
