using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;

namespace Netcd.Recording;

/// <summary>The end of the last timeline in a store, from which a new run continues.</summary>
/// <param name="Link">The last segment.</param>
/// <param name="Position">The position after it.</param>
/// <param name="Snapshot">The latest snapshot that leads to it, with the length of the records before that.</param>
internal sealed record ResumePoint(
    SegmentLink Link, ClusterPosition Position, (SnapshotName Name, long Bytes)? Snapshot)
{
    /// <summary>Returns null if the store has no timeline that can be continued.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static async Task<ResumePoint?> FindAsync(
        BackupArchive archive, RecorderReport report, CancellationToken cancellation)
    {
        var catalog = archive.Catalog;
        if (catalog.Chained is not [.., var last] || last.Timeline != catalog.LastTimeline)
        {
            return null;
        }

        try
        {
            var file = await archive.FetchAsync(last, cancellation);
            var position = catalog.Head is { Position: { } later } head && head.Segment == file.Header.Name
                && later.Revision == last.Last ? later : file.Header.Position;
            return new ResumePoint(
                file.Link(), position, await FindSnapshotAsync(archive, catalog, file, cancellation));
        }
        catch (DamagedFileException damage)
        {
            report.Warn($"{damage.Message}. A new timeline begins");
            return null;
        }
    }

    private static async Task<(SnapshotName, long)?> FindSnapshotAsync(
        BackupArchive archive, BackupCatalog catalog, SegmentFile last, CancellationToken cancellation)
    {
        if (catalog.Spans.FirstOrDefault(span => span.Segments is [.., var end] && end == last.Name) is not { } span)
        {
            return null;
        }

        var snapshot = span.Snapshots[^1];
        var first = span.Segments.FirstOrDefault(segment => segment.Last > snapshot.Revision);
        var header = first is null ? null : (await archive.FetchAsync(first, cancellation)).Header;
        return (snapshot, header?.TimelineBytes - header?.RecordBytes ?? last.Header.TimelineBytes);
    }
}
