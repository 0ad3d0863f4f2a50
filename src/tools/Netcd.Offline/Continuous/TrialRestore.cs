using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Bbolt;
using Netcd.Disk;

namespace Netcd.Offline.Continuous;

/// <summary>
/// Restores each snapshot with the changes up to the next one, in a temporary file, and compares the result with the
/// hashes that the cluster gave at the time.
/// </summary>
/// <param name="tools">The disk and the progress reports.</param>
/// <param name="archive">The backup.</param>
/// <param name="positions">The positions after its sound segments.</param>
internal sealed class TrialRestore(
    OfflineTools tools, BackupArchive archive, IReadOnlyDictionary<ChangesName, ClusterPosition> positions)
{
    private readonly List<BackupProblem> _problems = [];
    private readonly HashSet<HistoryProof> _matched = [];
    private int _restored;
    private int _unproven;

    /// <summary>Whether to restore only the snapshots that a seam follows.</summary>
    internal bool IsForSeams { get; init; }

    /// <summary>Adds the results to the verdict about the files.</summary>
    /// <exception cref="IOException">The store or the temporary file failed.</exception>
    internal async Task<BackupVerdict> RunAsync(BackupVerdict files, CancellationToken cancellation)
    {
        List<RestorableSpan> spans = [];
        foreach (var span in files.Spans)
        {
            // The snapshots since the last failure.
            List<SnapshotName> sound = [];
            foreach (var (index, snapshot) in span.Snapshots.Index())
            {
                var next = span.Snapshots.ElementAtOrDefault(index + 1);
                var failure = IsForSeams && !HasSeam(span, snapshot, next)
                    ? null
                    : await TryAsync(span, snapshot, next, cancellation);
                if (failure is null || failure.Proven is not null)
                {
                    sound.Add(snapshot);
                }

                if (failure is not null && sound.Count > 0)
                {
                    var last = failure.Proven ?? Math.Max(sound[^1].Revision, snapshot.Revision - 1);
                    spans.Add(Until(span with { Snapshots = sound }, last));
                    sound = [];
                }
            }

            spans.AddRange(sound.Count > 0 ? [span with { Snapshots = sound }] : []);
        }

        return files with
        {
            Problems = [.. files.Problems, .. _problems],
            Spans = spans,
            Trial = IsForSeams ? null : new TrialResult(_restored, _matched.Count, _unproven),
        };
    }

    private bool HasSeam(RestorableSpan span, SnapshotName snapshot, SnapshotName? next) =>
        (!snapshot.IsEncrypted || archive.Identities.Count > 0) && span.Segments.Any(one =>
            positions[one].Seam?.Moment.Time is { } time && time > snapshot.Time && !(time > next?.Time));

    private RestorableSpan Until(RestorableSpan span, long revision)
    {
        var times = span.Segments.Where(one => one.Last <= revision).Select(one => positions[one])
            .Where(position => !(position.Seam?.Moment.Revision >= revision))
            .Select(static position => position.Current).Append(span.Snapshots[^1].Time);
        return span with { Last = new ClusterMoment(revision, times.Max()), BehindUntil = null };
    }

    // The first proof after the next snapshot covers the last changes before it. Proofs beyond other seams may be of
    // another history.
    private List<HistoryProof> ProofsOf(RestorableSpan span, SnapshotName snapshot, SnapshotName? next)
    {
        var own = span.Segments.Select(one => positions[one]).ToList();
        var seams = own.Select(static one => one.Seam?.Moment.Time).ToList();
        var since = seams.Where(time => time <= snapshot.Time).Max();
        var until = seams.Where(time => time > next?.Time).Min();
        List<HistoryProof> proofs =
        [
            .. own.SelectMany(static one => new[] { one.Seam?.Proof, one.Proof }).OfType<HistoryProof>().Distinct()
                .Where(proof => proof.Revision >= snapshot.Revision && !(proof.Time < since || proof.Time >= until))
                .OrderBy(static proof => (proof.Revision, proof.Time)),
        ];
        var last = proofs.FindIndex(proof => proof.Revision >= next?.Revision);
        return last < 0 ? proofs : proofs[..(last + 1)];
    }

    private async Task<Failure?> TryAsync(
        RestorableSpan span, SnapshotName snapshot, SnapshotName? next, CancellationToken cancellation)
    {
        var proofs = ProofsOf(span, snapshot, next);
        var last = Math.Max(next?.Revision ?? span.Last.Revision, proofs.LastOrDefault()?.Revision ?? 0);
        using var file = NamelessFile.Create();
        var path = NamelessFile.PathOf(file);
        try
        {
            var point = new RestorePoint(span with { Snapshots = [snapshot] }, last, Time: null);
            await new PointDatabase(tools, archive, point) { ChecksSeams = false }.BuildAsync(path, cancellation);
        }
        catch (BackupException problem) when (problem.InnerException is DamagedFileException damage)
        {
            // A running writer deletes the oldest files.
            var now = await archive.ListAgainAsync(cancellation);
            if (now.Snapshots is not [var oldest, ..] || oldest.Order.CompareTo(snapshot.Order) <= 0)
            {
                _problems.Add(new BackupProblem(damage.File, damage.Problem));
            }

            return new Failure(Proven: null);
        }

        using var database = DataFile.Open(tools.Disk, path, new BboltOptions { ReadOnly = true, NoLock = true });
        _restored++;
        var hashes = new HistoryHashes(tools, database, snapshot, archive.Identities);
        return Judge(snapshot, proofs, hashes.Compare(proofs, cancellation));
    }

    private Failure? Judge(SnapshotName snapshot, List<HistoryProof> proofs, bool?[] results)
    {
        long? proven = null;
        foreach (var (proof, matches) in proofs.Zip(results))
        {
            if (matches == false)
            {
                _problems.Add(new BackupProblem(
                    $"{snapshot}",
                    $"and its changes do not give the cluster's state: at revision {proof.Revision}, the cluster had "
                    + $"another hash at {TimeText.Of(proof.Time)}"));
                return new Failure(proven);
            }

            if (matches == true)
            {
                proven = proof.Revision;
                _matched.Add(proof);
            }
        }

        _unproven += proven is null ? 1 : 0;
        return null;
    }

    /// <param name="Proven">The last revision that matched its hash; null if none did.</param>
    private sealed record Failure(long? Proven);
}
