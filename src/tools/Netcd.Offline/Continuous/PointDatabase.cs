using Netcd.Backup;
using Netcd.Backup.Age;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Store.Schema;

namespace Netcd.Offline.Continuous;

/// <summary>Builds the database of a moment: a full snapshot, and the changes since.</summary>
internal sealed class PointDatabase(OfflineTools tools, BackupArchive archive, RestorePoint point)
{
    // The list of leases after a moment comes within a second, so it may be in a later segment.
    private const int LaterSegments = 2;
    private const string OlderSnapshot = "An older snapshot is used instead, with its users and roles";

    private readonly List<string> _warnings = [];
    private readonly HashSet<TimelineSeam> _seams = [];
    private ClusterPosition? _position;

    /// <summary>Whether to refuse a result that differs from the cluster's hash at a seam.</summary>
    internal bool ChecksSeams { get; init; } = true;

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
            var doubts = new AccessDoubts(archive, point, snapshot);
            if (point.Revision > snapshot.Revision || point.Time > snapshot.Time)
            {
                await AppendAsync(snapshot, appender, doubts, path, cancellation);
                CheckSeams(database, snapshot, cancellation);
            }

            await doubts.CompleteAsync(cancellation);
            WarnAboutUsers(database, snapshot, doubts);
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
            return await BuildWithoutAsync(damage, path, cancellation)
                ?? throw new PointFinder(archive).Explain(damage, point.Span.Timeline, point.Revision);
        }
    }

    // A damaged segment may hold only leases of the moment's revision, which a snapshot has too.
    private async Task<BuiltPoint?> BuildWithoutAsync(
        DamagedFileException damage, string path, CancellationToken cancellation)
    {
        if (ChangesName.Parse(damage.File) is null || damage.InnerException is AgeException { LacksKey: true }
            || !archive.Catalog.Has(damage.File))
        {
            return null;
        }

        var rest = await archive.WithoutAsync(damage.File, cancellation);
        var other = rest.Catalog.Spans.LastOrDefault(span => span.Timeline == point.Span.Timeline
            && span.Contains(point.Revision) && (point.Time is not { } time || span.Contains(time)));
        if (other is null)
        {
            return null;
        }

        var built = await new PointDatabase(tools, rest, point with { Span = other }) { ChecksSeams = ChecksSeams }
            .BuildAsync(path, cancellation);
        return built with { Warnings = [$"{damage.Message}, and is left out", .. built.Warnings] };
    }

    private void CheckSeams(BboltDatabase database, SnapshotName snapshot, CancellationToken cancellation)
    {
        List<TimelineSeam> seams =
            [.. _seams.Where(seam => seam.Separates(snapshot, point.Moment)).OrderBy(static seam => seam.Moment.Time)];
        List<HistoryProof> proofs = [.. seams.Select(static seam => seam.Proof).OfType<HistoryProof>()];
        var results = proofs.Count == 0
            ? []
            : new HistoryHashes(tools, database, snapshot, archive.Identities).Compare(proofs, cancellation);
        if (Array.IndexOf(results, false) is not (>= 0 and var wrong))
        {
            if (results.Count(static matches => matches == true) < seams.Count)
            {
                _warnings.Add(
                    $"the backup continued after {TimeText.Of(seams[0].Moment.Time)} without a hash from the cluster. "
                    + "If the cluster was rolled back before that, this moment may mix two histories");
            }

            return;
        }

        var problem = $"when the backup continued at {TimeText.Of(proofs[wrong].Time)}, the cluster had another "
            + $"history up to revision {proofs[wrong].Revision}, as after a rollback. This moment mixes the two";
        var next = point.Span.Snapshots.FirstOrDefault(one => one.Time >= proofs[wrong].Time);
        _warnings.Add(!ChecksSeams ? problem : throw new BackupException(
            $"{problem}. Choose a moment before that"
            + (next is null ? "" : $" or from {TimeText.Of(next.Time)} on")
            + ". \"etcdutl restore --skip-hash-check\" restores it anyway"));
    }

    private void WarnAboutUsers(BboltDatabase database, SnapshotName snapshot, AccessDoubts doubts)
    {
        var catalog = archive.Catalog;
        var lost = catalog.Snapshots.Where(catalog.IsCut)
            .Append(catalog.Head?.Snapshot is { } name && !catalog.Has(name) ? SnapshotName.Parse(name) : null)
            .Where(one => one?.Timeline == snapshot.Timeline && one.Order.CompareTo(snapshot.Order) > 0
                && one.Revision <= point.Revision && !(one.Time > point.Time));
        _warnings.AddRange(lost.Select(static one => $"{one} is missing or truncated. {OlderSnapshot}"));
        var result = $"The result has the users and roles of {TimeText.Of(snapshot.Time)}";
        if (doubts.Change is { ChangedAfter: { } after, Noticed: { } noticed } change)
        {
            _warnings.Add(
                $"users, roles or recipients changed between {TimeText.Of(after.Time)} and {TimeText.Of(noticed)}, and "
                + $"no snapshot up to this moment has that change. {result}"
                + (change.IsEnabled && !HasAuthentication(database)
                    ? ", with AUTHENTICATION OFF, although the cluster had it on after the change"
                    : ""));
        }
        else if (doubts.UnseenSince is { } seen)
        {
            _warnings.Add(
                $"the backup does not show whether users and roles changed after {TimeText.Of(seen)}. {result}");
        }
    }

    private static bool HasAuthentication(BboltDatabase database)
    {
        using var transaction = database.BeginRead();
        return transaction.TryGetBucket(Buckets.NameOf(BucketId.Auth), out var auth)
            && auth.TryGet("authEnabled"u8, out var value) && value is [1];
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
                _warnings.AddRange(damaged.Select(static damage => $"{damage.Message}. {OlderSnapshot}"));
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
        SnapshotName snapshot, ChangeAppender appender, AccessDoubts doubts, string path,
        CancellationToken cancellation)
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
                _seams.UnionWith(_position.Seam is { } seam ? [seam] : []);
                doubts.Add(segment);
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
