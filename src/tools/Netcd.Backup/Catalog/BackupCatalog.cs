using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Catalog;

/// <summary>What a backup holds, as far as the names of its files, its head and some headers tell.</summary>
public sealed class BackupCatalog
{
    // A week of a busy cluster has 170,000 segments, so their names are not kept as text.
    private readonly Dictionary<ChangesName, long> _segmentBytes = [];
    private readonly Dictionary<string, long> _bytes = new(StringComparer.Ordinal);
    private readonly List<RestorableSpan> _spans = [];
    private readonly List<BackupProblem> _problems = [];
    private readonly List<ChangesName> _superseded = [];
    private readonly List<ChangesName> _chained = [];
    private readonly BackupProblem? _headProblem;

    public BackupCatalog(
        IEnumerable<StoredFile> files, BackupHead? head, BackupProblem? headProblem = null,
        IReadOnlyDictionary<ChangesName, ClusterPosition>? positions = null)
    {
        (Head, _headProblem) = (head, headProblem);
        Positions = positions ?? new Dictionary<ChangesName, ClusterPosition>();
        foreach (var file in files)
        {
            if (ChangesName.Parse(file.Name) is { } segment)
            {
                _segmentBytes[segment] = file.Bytes;
            }
            else
            {
                _bytes[file.Name] = file.Bytes;
            }
        }

        Snapshots =
        [
            .. _bytes.Keys.Select(SnapshotName.Parse).OfType<SnapshotName>().OrderBy(static one => one.Order),
        ];
        var cut = Snapshots.Where(IsCut).ToList();
        _problems.AddRange(cut.Select(one => new BackupProblem(
            $"{one}", FileOf(one).Bytes == 0 ? "is empty" : "is truncated or was changed: it has another length")));
        ChangesName[] sorted = [.. _segmentBytes.Keys];
        Array.Sort(sorted, static (one, other) =>
            (one.Timeline, one.Number, one.Writer).CompareTo((other.Timeline, other.Number, other.Writer)));
        Segments = sorted;
        HeadSegment = head?.Segment is { } name ? ChangesName.Parse(name) : null;
        _problems.AddRange(headProblem is null ? [] : [headProblem]);
        var (snapshots, segments) = (Snapshots.ToLookup(one => one.Timeline), Segments.ToLookup(one => one.Timeline));
        int[] named = HeadSegment is null ? [] : [HeadSegment.Timeline];
        var timelines = snapshots.Select(static one => one.Key).Union(segments.Select(static one => one.Key));
        foreach (var timeline in timelines.Union(named).Order())
        {
            AddTimeline(
                timeline, [.. snapshots[timeline].Except(cut)], new SegmentChain([.. segments[timeline]], _problems));
        }

        AddStrayFiles();
        AddWarningSigns();
    }

    public BackupHead? Head { get; }

    /// <summary>All snapshots, oldest first.</summary>
    public IReadOnlyList<SnapshotName> Snapshots { get; }

    /// <summary>All segments, oldest first.</summary>
    public IReadOnlyList<ChangesName> Segments { get; }

    /// <summary>The segments without those that overlap others.</summary>
    public IReadOnlyList<ChangesName> Chained => _chained;

    /// <summary>The segments that a writer added after it had lost the lock.</summary>
    public IReadOnlyList<ChangesName> Superseded => _superseded;

    /// <summary>What can be restored, oldest first. Between two spans lies a gap.</summary>
    public IReadOnlyList<RestorableSpan> Spans => _spans;

    public IReadOnlyList<BackupProblem> Problems => _problems;

    public RecordedClusters Clusters => new(_spans);

    /// <summary>The highest number of a timeline; 0 for an empty backup.</summary>
    public int LastTimeline { get; private set; }

    /// <summary>The last revision that was recorded in that timeline, whether or not it can be restored.</summary>
    public long LastRevision { get; private set; }

    /// <summary>The highest revision of all timelines.</summary>
    public long HighestRevision { get; private set; }

    public bool IsEmpty => LastTimeline == 0 && Snapshots.Count == 0 && Segments.Count == 0;

    public long TotalBytes => _bytes.Values.Sum() + _segmentBytes.Values.Sum();

    /// <summary>The positions from the headers that were read.</summary>
    internal IReadOnlyDictionary<ChangesName, ClusterPosition> Positions { get; }

    private ChangesName? HeadSegment { get; }

    private IEnumerable<StoredFile> Files => _bytes.Keys.Select(FileOf).Concat(Segments.Select(FileOf));

    /// <exception cref="IOException">The store failed.</exception>
    /// <exception cref="BackupException">The backup has a later format.</exception>
    public static async Task<BackupCatalog> ReadAsync(IBackupStore store, CancellationToken cancellation)
    {
        // A running writer updates the head last, so it must be read first.
        BackupHead? head = null;
        BackupProblem? headProblem = null;
        try
        {
            head = BackupHead.Parse(
                await store.ReadAsync(new StoredFile(BackupHead.FileName, 0), BackupHead.BytesMax, cancellation));
        }
        catch (FileNotFoundException)
        {
            headProblem = new BackupProblem(
                BackupHead.FileName, "is missing, so a loss of the last files would not show");
        }
        catch (DamagedFileException damage)
        {
            headProblem = new BackupProblem(damage.File, damage.Problem);
        }

        return new BackupCatalog(await store.ListAsync(cancellation), head, headProblem);
    }

    public StoredFile FileOf(ChangesName name) => new(name.ToString(), _segmentBytes.GetValueOrDefault(name));

    public StoredFile FileOf(SnapshotName name) => FileOf(name.ToString());

    public bool Has(string name) =>
        ChangesName.Parse(name) is { } segment ? _segmentBytes.ContainsKey(segment) : _bytes.ContainsKey(name);

    /// <summary>Whether the writer has checked the database in a snapshot. Early releases did not.</summary>
    public bool WasChecked(SnapshotName name) => Head?.FirstChecked is { } first
        && SnapshotName.Parse(first)?.Order.CompareTo(name.Order) <= 0;

    /// <summary>Whether a snapshot is missing, or its length shows that it is damaged.</summary>
    public bool IsCut(SnapshotName name) => FileOf(name) is var file
        && (file.Bytes == 0 || (file.Name == Head?.Snapshot && Head.SnapshotBytes is { } bytes && bytes != file.Bytes));

    /// <summary>Returns the catalog as it would be without some files.</summary>
    public BackupCatalog Without(IEnumerable<string> names)
    {
        var gone = names.ToHashSet(StringComparer.Ordinal);
        return new BackupCatalog(Files.Where(file => !gone.Contains(file.Name)), Head, null, Positions);
    }

    /// <summary>Returns the catalog with the positions from the headers of some segments.</summary>
    public BackupCatalog With(IReadOnlyDictionary<ChangesName, ClusterPosition> positions) =>
        new(Files, Head, _headProblem, positions);

    /// <summary>Returns the latest position after a segment; null if it was not read.</summary>
    public ClusterPosition? PositionAfter(ChangesName segment) =>
        segment == HeadSegment && Head?.Position is { } position && position.Revision == segment.Last
            ? position
            : Positions.GetValueOrDefault(segment);

    private StoredFile FileOf(string name) => new(name, _bytes.GetValueOrDefault(name));

    private void AddTimeline(int timeline, List<SnapshotName> snapshots, SegmentChain chain)
    {
        List<RestorableSpan> spans = [];
        var alone = snapshots.ToList();
        foreach (var run in chain.Runs)
        {
            // Where a segment with only leases is missing, two runs share a revision. The time decides then.
            var isLast = run[^1] == chain.Last;
            List<SnapshotName> own =
            [
                .. alone.Where(one => one.Revision >= run[0].First - 1 && one.Revision <= run[^1].Last
                    && (isLast || one.Revision < run[^1].Last || one.Time <= run[^1].End)),
            ];
            if (own.Count > 0)
            {
                spans.Add(SpanOf(own, run));
                alone.RemoveAll(own.Contains);
            }

            _chained.AddRange(run);
        }

        spans.AddRange(
            alone.Select(static one => new RestorableSpan([one], [], new ClusterMoment(one.Revision, one.Time))));
        var cluster = chain.Runs.SelectMany(static run => run).Reverse().Select(PositionAfter)
            .FirstOrDefault(static position => position is not null)?.ClusterId;
        _spans.AddRange(spans.OrderBy(static span => (span.First.Revision, span.First.Time))
            .Select(span => span with { ClusterId = cluster }));
        _superseded.AddRange(chain.Superseded);
        var named = HeadSegment?.Timeline == timeline ? HeadSegment : null;
        LastTimeline = timeline;
        LastRevision = new[] { chain.Last?.Last, named?.Last, snapshots.LastOrDefault()?.Revision }.Max() ?? 0;
        HighestRevision = Math.Max(HighestRevision, LastRevision);
        AddMissingEnds(timeline, snapshots.FirstOrDefault(), chain, named);
    }

    // The name of a segment says when its changes arrived. That is the state of that time only if they were the latest.
    private RestorableSpan SpanOf(List<SnapshotName> snapshots, IReadOnlyList<ChangesName> run)
    {
        var (last, current) = (run[^1], PositionAfter(run[^1])?.Current);
        var known = new[] { snapshots[^1].Time, current ?? last.End }.Max();
        var timely = run.LastOrDefault(one => one.End - known <= RevisionStart.UsualWindow);
        var end = new ClusterMoment(last.Last, timely?.End > known ? timely.End : known);
        return new RestorableSpan(snapshots, run, end)
        {
            BehindUntil = timely == last ? null : last.End,
        };
    }

    private void AddMissingEnds(int timeline, SnapshotName? oldest, SegmentChain chain, ChangesName? named)
    {
        if (oldest is not null && chain.Runs is [[var first, ..], ..] && first.First - 1 > oldest.Revision)
        {
            _problems.Add(SegmentChain.Missing(timeline, 1, 0, oldest.Revision + 1, first.First - 1));
        }

        // A snapshot is stored only after the segment with its revision.
        var (number, revision) = (chain.Last?.Number ?? 0, chain.Last?.Last ?? oldest?.Revision ?? 0);
        if (named?.Number > number || LastRevision > revision)
        {
            _problems.Add(SegmentChain.Missing(timeline, number + 1, named?.Number ?? 0, revision + 1, LastRevision));
        }
    }

    private void AddStrayFiles()
    {
        if (Head?.Snapshot is { } name && SnapshotName.Parse(name) is not null && !Has(name))
        {
            _problems.Add(new BackupProblem(name, "is missing"));
        }

        _problems.AddRange(
            _bytes.Keys.Where(static one => one.Contains('/') && !FileNames.IsOurs(one)).Order(StringComparer.Ordinal)
                .Select(static one =>
                    new BackupProblem(one, "does not have the name of a backup's file, and is left out")));
    }

    // All files may be sound, and a restore still not give what the user expects.
    private void AddWarningSigns()
    {
        if (Head?.SnapshotFailure is { } failure)
        {
            _problems.Add(new BackupProblem(BackupHead.FileName, $"reports that a full snapshot failed {failure}"));
        }

        if (_spans is [.., { Segments: [.., var last] } span] && PositionAfter(last)?.Access is { } access
            && access.IsNewerThan(span.Snapshots[^1]))
        {
            _problems.Add(new BackupProblem(
                FileNames.FolderOf(span.Timeline),
                $"has no full snapshot with the users and roles of {TimeText.Of(access.Seen.Time)}"));
        }

        if (Clusters.TakeTurns)
        {
            _problems.Add(new BackupProblem("This place", "has clusters that take turns: give each its own"));
        }
    }
}
