using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Chooses the files that are not needed to restore any moment from some time on.</summary>
public static class Retention
{
    /// <summary>Returns the files to delete. In this order, the backup is whole after each deletion.</summary>
    public static IReadOnlyList<string> Expired(BackupCatalog catalog, DateTimeOffset keepFrom)
    {
        IEnumerable<string> superseded = catalog.Superseded.Select(static segment => segment.ToString());
        var oldest = catalog.Snapshots.TakeWhile(snapshot => snapshot.Time <= keepFrom).LastOrDefault();
        if (oldest is null)
        {
            return [.. superseded];
        }

        // The last segment of a timeline stays, because the next run continues from it.
        var last = catalog.Chained.LastOrDefault(segment => segment.Timeline == oldest.Timeline);
        return
        [
            .. superseded,
            .. catalog.Snapshots.TakeWhile(snapshot => snapshot != oldest).Select(static one => one.ToString()),
            .. catalog.Chained.TakeWhile(segment => segment != last && IsBefore(segment, oldest))
                .Select(static one => one.ToString()),
        ];
    }

    private static bool IsBefore(ChangesName segment, SnapshotName snapshot) => segment.Timeline < snapshot.Timeline
        || (segment.Timeline == snapshot.Timeline && segment.Last <= snapshot.Revision && segment.End < snapshot.Time);
}
