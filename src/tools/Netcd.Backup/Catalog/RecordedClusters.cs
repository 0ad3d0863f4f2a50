namespace Netcd.Backup.Catalog;

/// <summary>The clusters that have written to a place. A restored cluster has a new ID, but is no stranger.</summary>
public sealed class RecordedClusters(IReadOnlyList<RestorableSpan> spans)
{
    /// <summary>A restore raises the revision to a multiple of this, unless it is told otherwise.</summary>
    public const long BumpStep = 1_000_000_000;

    /// <summary>The spans of each cluster, in the order in which the clusters first wrote.</summary>
    public IReadOnlyList<IGrouping<string, RestorableSpan>> All { get; } =
    [
        .. spans.Where(static span => span.ClusterId is not null).GroupBy(static span => span.ClusterId ?? ""),
    ];

    /// <summary>Whether a cluster wrote again after another had, so that both must be alive.</summary>
    public bool TakeTurns => All.Zip(All.Skip(1)).Any(static pair => !IsBefore(pair.First, pair.Second));

    /// <summary>Whether each cluster looks like the result of a restore of the one before it.</summary>
    public bool AreOneLineage => !TakeTurns && All.Zip(All.Skip(1)).All(static pair =>
        pair.Second.First().First.Revision / BumpStep > pair.First.Max(static span => span.Last.Revision) / BumpStep);

    /// <summary>One line for each cluster.</summary>
    public IEnumerable<string> Describe() => All.Select(static cluster =>
        $"Cluster {cluster.Key} is in {Timelines([.. cluster.Select(static span => span.Timeline).Distinct()])}, up to "
        + $"revision {cluster.Last().Last.Revision} at {TimeText.Of(cluster.Last().Last.Time)}");

    private static bool IsBefore(IEnumerable<RestorableSpan> one, IEnumerable<RestorableSpan> other) =>
        one.Last().Timeline < other.First().Timeline;

    private static string Timelines(int[] numbers) => numbers.Length switch
    {
        1 => $"timeline {numbers[0]}",
        <= 5 => $"timelines {string.Join(", ", numbers)}",
        _ => $"{numbers.Length} timelines from {numbers[0]} to {numbers[^1]}",
    };
}
