using Netcd.Conformance.Scenes.Clients;

namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>The results as Markdown tables, with the medians of all rounds.</summary>
internal static class SceneReport
{
    public static readonly string ClusterHead = Head(
        "disturbance", "cluster", "without writes", "slowest answer", "terms", "caught up after", "memory", "ended", "failed calls",
        "leases and locks lost", "lease late by", "between members", "members down");

    public static readonly string ClientHead = Head(
        "client", "cluster", "calls", "failed", "wrong reads", "watches ended", "events lost", "reasons", "without writes", "lost");

    public static IEnumerable<string> ClusterRows(Comparison comparison) => comparison.Results.Select(result =>
    {
        double Of(Func<SceneOutcome, double> figure) => Median(result.Runs, figure);
        return Row(
            comparison.Scene, result.Cluster, Seconds(Of(static run => run.Outage.TotalSeconds)),
            Seconds(Of(static run => run.Clients.Max(static client => client.SlowestAnswer.TotalSeconds))), Of(static run => run.Terms),
            Seconds(Of(static run => run.Level?.TotalSeconds ?? double.PositiveInfinity)), $"{Of(static run => run.PeakBytes / 1e6):f0} MB",
            Of(static run => run.Exits), Of(static run => run.Clients.Sum(static client => client.Failed)),
            Of(static run => run.Clients.Sum(static client => (client.IsLeaseLost ? 1 : 0) + (client.IsLockLost ? 1 : 0))),
            Seconds(Of(static run => run.LeaseDelay?.TotalSeconds ?? double.PositiveInfinity)), $"{Of(static run => run.PeerBytes / 1e6):f1} MB",
            Of(static run => run.MembersDown));
    });

    public static IEnumerable<string> ClientRows(Comparison comparison) => comparison.Results.SelectMany(static result =>
        result.Runs.SelectMany(static run => run.Clients).GroupBy(static client => client.Client, StringComparer.Ordinal).Select(runs =>
        {
            double Of(Func<ClientCounts, double> figure) => Median([.. runs], figure);
            return Row(
                runs.Key, result.Cluster, Of(static one => one.Calls), Of(static one => one.Failed), runs.Sum(static one => one.WrongReads),
                Of(static one => one.WatchesEnded), runs.Sum(static one => one.EventsLost), string.Join("; ", runs.Last().Reasons),
                Seconds(Of(static one => one.Outage.TotalSeconds)),
                $"{(Of(static one => one.IsLeaseLost ? 1 : 0) > 0 ? "lease " : "")}{(Of(static one => one.IsLockLost ? 1 : 0) > 0 ? "lock" : "")}".TrimEnd());
        }));

    /// <summary>Everything about one scene.</summary>
    public static string Details(Comparison comparison) => string.Join('\n', [
        ClusterHead, .. ClusterRows(comparison), "", ClientHead, .. ClientRows(comparison), "", .. comparison.Doubts, .. comparison.Excused, .. comparison.Failures,
        .. comparison.Results.Select(static result => result.Runs[^1].LastWords)]);

    private static string Head(params string[] titles) => $"{Row(titles)}\n{Row([.. titles.Select(static _ => "---")])}";

    private static string Row(params object[] cells) => $"| {string.Join(" | ", cells)} |";

    private static string Seconds(double seconds) => double.IsFinite(seconds) ? $"{Math.Max(0, seconds):f1} s" : "never";

    private static double Median<T>(IReadOnlyList<T> runs, Func<T, double> figure) => runs.Select(figure).Order().ElementAt(runs.Count / 2);
}
