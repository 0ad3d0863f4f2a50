using Netcd.Backup.Age;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;

namespace Netcd.Backup.Replay;

/// <summary>Finds the moment that a user asks for, or says what the backup has instead. It never guesses.</summary>
public sealed class PointFinder(BackupArchive archive)
{
    // A running backup is some seconds behind, and an idle one in S3 half a minute. So "now" lies after its end.
    private static readonly TimeSpan UsualLag = TimeSpan.FromSeconds(40);

    private readonly BackupCatalog _catalog = archive.Catalog;

    /// <exception cref="BackupException">The backup does not cover the moment.</exception>
    public async Task<RestorePoint> FindAsync(PointRequest request, CancellationToken cancellation)
    {
        List<RestorableSpan> spans =
        [
            .. _catalog.Spans.Where(span => (request.Timeline ?? span.Timeline) == span.Timeline
                && (request.ClusterId ?? span.ClusterId) == span.ClusterId),
        ];
        if (spans.Count == 0)
        {
            throw _catalog.Spans.Count == 0
                ? Refusal($"{archive.Location} has no full snapshot, so nothing can be restored", [])
                : request.ClusterId is { } id ? ClusterRefusal($"nothing there is of cluster {id}")
                : Refusal($"nothing in timeline {request.Timeline} can be restored", [_catalog.Spans[^1]]);
        }

        var clusters = new RecordedClusters(spans);
        if (request.Revision is null && !clusters.AreOneLineage)
        {
            throw ClusterRefusal(
                $"{archive.Location} has more than one cluster: choose one with --cluster-id or --timeline");
        }

        var point = request switch
        {
            { Revision: { } revision } => AtRevision(spans, revision),
            { Time: { } time } => await AtTimeAsync(spans, time, cancellation),
            _ => Newest(spans[^1], request),
        };
        return clusters.All.Count < 2 ? point : Warned(
            point,
            $"{archive.Location} has more than one cluster, and this is {point.Span.ClusterId}. --cluster-id selects "
            + "another");
    }

    /// <summary>Adds to the error of a file how far the backup can be restored without it.</summary>
    public BackupException Explain(DamagedFileException damage, int timeline, long revision)
    {
        var lacksKey = damage.InnerException is AgeException { LacksKey: true };
        var before = lacksKey && SnapshotName.Parse(damage.File) is not null
            ? null
            : _catalog.Without([damage.File]).Spans
                .LastOrDefault(span => span.Timeline == timeline && span.First.Revision <= revision);
        return new BackupException(
            before is null
                ? damage.Message
                : $"{damage.Message}. What lies before it can be restored with "
                    + $"--to-revision={Math.Min(revision, before.Last.Revision)}",
            damage);
    }

    private static RestorePoint Warned(RestorePoint point, string warning) =>
        point with { Warning = point.Warning is null ? warning : $"{point.Warning}. Also, {warning}" };

    private RestorePoint Newest(RestorableSpan span, PointRequest request)
    {
        var isChosen = request.Timeline is not null || request.ClusterId is not null;
        if (span.Timeline == _catalog.LastTimeline ? span.Last.Revision < _catalog.LastRevision : !isChosen)
        {
            throw Refusal(
                $"the newest revision, {_catalog.LastRevision} of timeline {_catalog.LastTimeline}, cannot be "
                + $"restored. Name an earlier one, such as --timeline={span.Timeline} "
                + $"--to-revision={span.Last.Revision}",
                [span]);
        }

        var earlier = _catalog.Spans.LastOrDefault(one => one.Timeline < span.Timeline);
        var point = new RestorePoint(
            span, span.Last.Revision, span.BehindUntil is null ? span.Last.Time : null,
            !isChosen && earlier?.Last.Revision > span.First.Revision
                ? $"the cluster's revision fell from {earlier.Last.Revision} to {span.First.Revision} after "
                    + $"{TimeText.Of(earlier.Last.Time)}. --timeline={earlier.Timeline} selects the state before that"
                : null);
        return span.BehindUntil is not { } until ? point : Warned(
            point,
            $"the backup had not caught up with the cluster when it ended. Revision {point.Revision} is the state of "
            + $"some time between {TimeText.Of(span.Last.Time)} and {TimeText.Of(until)}, and later changes may be "
            + "missing");
    }

    private RestorePoint AtRevision(List<RestorableSpan> spans, long revision)
    {
        var found = spans.FindAll(span => span.Contains(revision));
        if (found.Count == 0)
        {
            var before = spans.FindLast(one => one.Last.Revision < revision);
            throw Refusal(
                $"revision {revision} cannot be restored", [before, spans.Find(one => one.First.Revision > revision)]);
        }

        return found.TrueForAll(span => span.Timeline == found[0].Timeline)
            ? new RestorePoint(found[0], revision, Time: null)
            : throw Refusal($"more than one timeline has a revision {revision}: choose one with --timeline", found);
    }

    private async Task<RestorePoint> AtTimeAsync(
        List<RestorableSpan> spans, DateTimeOffset time, CancellationToken cancellation)
    {
        var last = spans[^1];
        if (time > last.Last.Time && time - last.Last.Time <= UsualLag && last.Timeline == _catalog.LastTimeline
            && last.Last.Revision == _catalog.LastRevision && last.BehindUntil is null)
        {
            return new RestorePoint(
                last, last.Last.Revision, last.Last.Time,
                $"the backup ends at {TimeText.Of(last.Last.Time)}, and has no later changes");
        }

        var span = spans.FindLast(one => one.Contains(time)) ?? throw Refusal(
            $"the state at {TimeText.Of(time)} cannot be restored",
            [spans.FindLast(one => one.Last.Time < time), spans.Find(one => one.First.Time > time)]);
        if (spans.FindAll(one => one.Contains(time)) is var all && all.Exists(one => one.Timeline != span.Timeline))
        {
            throw Refusal(
                "more than one timeline has that time, because a clock was wrong: choose one with --timeline", all);
        }

        var saved = span.Snapshots.Last(snapshot => snapshot.Time <= time).Revision;
        var segment = span.Segments.FirstOrDefault(one => one.End > time && one.Last > saved && one.Last >= one.First);
        if (segment is null)
        {
            return new RestorePoint(span, span.Last.Revision, time);
        }

        RevisionStart? next;
        try
        {
            next = await FindNextAsync(span, segment, saved, time, cancellation);
        }
        catch (DamagedFileException damage)
        {
            // The time may lie at the end of what is before the damage.
            var rest = await archive.WithoutAsync(damage.File, cancellation);
            return rest.Catalog.Spans.LastOrDefault(one => one.Timeline == span.Timeline && one.Contains(time))
                is { } other && damage.InnerException is not AgeException { LacksKey: true }
                ? await new PointFinder(rest).AtTimeAsync([other], time, cancellation)
                : throw Explain(damage, span.Timeline, segment.First);
        }

        return next is not { } start ? new RestorePoint(span, span.Last.Revision, time) : new RestorePoint(
            span, start.Revision - 1, time,
            start.IsLate && start.NotBefore < time
                ? $"the backup was not running or was behind from {TimeText.Of(start.NotBefore)} to "
                    + $"{TimeText.Of(start.Time)}. It has the changes, but not their times, so some that were "
                    + "earlier than this time may be left out. --to-revision reaches each of them"
                : null);
    }

    // Returns the first revision that was recorded after the time. It is in this segment, or begins the next one.
    private async Task<RevisionStart?> FindNextAsync(
        RestorableSpan span, ChangesName segment, long saved, DateTimeOffset time, CancellationToken cancellation)
    {
        byte[] buffer = [];
        foreach (var name in span.Segments.SkipWhile(one => one != segment).Where(static one => one.Last >= one.First))
        {
            try
            {
                var records = (await archive.FetchAsync(name, cancellation)).Unpack(archive.Identities, ref buffer);
                for (var reader = new RecordReader(name, records.Span); reader.MoveNext();)
                {
                    if (reader.Kind == RecordKind.Revision && reader.Start.Time > time && reader.Start.Revision > saved)
                    {
                        return reader.Start;
                    }
                }
            }
            catch (DamagedFileException) when (name != segment)
            {
                // Its changes were recorded after the end of the segment before it.
                return new RevisionStart(name.First, time, time);
            }
        }

        return null;
    }

    private BackupException ClusterRefusal(string problem) =>
        new(string.Join('\n', _catalog.Clusters.Describe().Prepend(problem)));

    private BackupException Refusal(string problem, IEnumerable<RestorableSpan?> near) => new(
        problem
        + string.Concat(near.OfType<RestorableSpan>().Select(static span => $"\nThe backup has {span}"))
        + string.Concat(_catalog.Problems.Take(3).Select(static one => $"\n{one}")));
}

/// <summary>The moment that a user asks for. With neither a revision nor a time, it is the newest.</summary>
public sealed record PointRequest(
    long? Revision = null, DateTimeOffset? Time = null, int? Timeline = null, string? ClusterId = null);
