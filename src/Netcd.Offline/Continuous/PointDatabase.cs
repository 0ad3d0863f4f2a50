using Netcd.Backup;
using Netcd.Backup.Age;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;

namespace Netcd.Offline.Continuous;

/// <summary>Builds the database of a moment: a full snapshot, and the changes since.</summary>
internal sealed class PointDatabase(OfflineTools tools, BackupArchive archive, RestorePoint point)
{
    // The list of leases after a moment comes within a second, so it may be in a later segment.
    private const int LaterSegments = 2;

    private readonly List<string> _warnings = [];
    private ClusterPosition? _position;

    /// <summary>Writes the database to a file. It is not synced.</summary>
    /// <exception cref="BackupException">A file that the moment needs cannot be used.</exception>
    internal async Task<BuiltPoint> BuildAsync(string path, CancellationToken cancellation)
    {
        try
        {
            var snapshot = await UnpackAsync(path, cancellation);
            using var database = DataFile.Open(
                tools.Disk, path, new BboltOptions { NoSync = true, ReleasesPages = true });
            var leases = new RestoredLeases(database);
            var ledger = new LeaseLedger(point, snapshot, leases.Saved);
            using var appender = new ChangeAppender(database, snapshot.Revision, point.Revision, ledger);
            if (point.Revision > snapshot.Revision || point.Time > snapshot.Time)
            {
                await AppendAsync(snapshot, appender, path, cancellation);
            }

            var restored = leases.Write(tools, ledger, appender.HasLeasedKeys, cancellation);
            if (restored.Count(lease => !ledger.KnowsTtl(lease.Id)) is var unknown and > 0)
            {
                _warnings.Add(
                    $"{unknown} of the leases had ended before the backup could ask for their time to live. "
                    + $"They get {LeaseLedger.UnknownTtlSeconds} seconds");
            }

            return new BuiltPoint(snapshot, restored, _position, _warnings);
        }
        catch (DamagedFileException damage)
        {
            throw new PointFinder(archive).Explain(damage, point.Span.Timeline, point.Revision);
        }
    }

    // The changes reach back to the older snapshots of the span, so these can stand in for a damaged one.
    private async Task<SnapshotName> UnpackAsync(string path, CancellationToken cancellation)
    {
        List<DamagedFileException> damaged = [];
        foreach (var snapshot in point.Snapshots)
        {
            try
            {
                await SnapshotFile.UnpackAsync(tools, archive, snapshot, path, cancellation);
                _warnings.AddRange(damaged.Select(static damage =>
                    $"{damage.Message}. An older snapshot is used instead, with its users and roles"));
                return snapshot;
            }
            catch (DamagedFileException damage) when (damage.InnerException is not AgeException { LacksKey: true })
            {
                damaged.Add(damage);
            }
        }

        Invariant.Check(damaged.Count > 0, $"no snapshot lies before revision {point.Revision}");
        throw damaged[0];
    }

    private async Task AppendAsync(
        SnapshotName snapshot, ChangeAppender appender, string path, CancellationToken cancellation)
    {
        List<ChangesName> rest =
            [.. point.Span.Segments.SkipWhile(one => one.Last <= snapshot.Revision && one.End < snapshot.Time)];
        var needed = 1 + rest.FindLastIndex(one => one.Last >= one.First
            ? one.First <= point.Revision
            : one.Last <= point.Revision && one.End <= point.Time);
        var reach = point.Time is { } time ? rest.FindLastIndex(one => one.End <= time) + 1 : 0;
        var names = rest[..Math.Min(rest.Count, Math.Max(needed, reach) + LaterSegments)];
        var (done, total) = (0L, names.Sum(name => archive.Catalog.FileOf(name).Bytes));
        var count = 0;
        using var file = tools.Disk.Open(path, DiskOpenMode.ReadWrite);
        try
        {
            await foreach (var (segment, records) in archive.ReadAsync(names, cancellation))
            {
                appender.Add(segment.Name, records.Span);
                _position = segment.Header.Position;
                count++;
                file.BeginSync(0, file.Length);
                tools.Progress?.Invoke("adding the changes", done += segment.Content.Length, total);
            }
        }
        catch (DamagedFileException) when (count >= needed)
        {
            // The later segments only tell about leases without keys.
        }

        appender.Commit();
        Invariant.Check(appender.Revision == point.Revision, $"the changes end at revision {appender.Revision}");
    }
}
