namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>A figure in which a cluster is worse than etcd.</summary>
/// <param name="Measure">What was measured.</param>
/// <param name="Client">The client; null for the cluster as a whole.</param>
/// <param name="Figures">The cluster's figure in each round.</param>
/// <param name="OfEtcd">The figure of etcd in each round.</param>
internal sealed record Shortfall(Measure Measure, string? Client, IReadOnlyList<double> Figures, IReadOnlyList<double> OfEtcd)
{
    /// <summary>
    /// Compares the cluster's best round with etcd's worst. A wrong answer counts in any round, and so does an exit
    /// where etcd has none. Single clients are named only if the cluster as a whole is not worse.
    /// </summary>
    /// <param name="runs">The rounds of the cluster.</param>
    /// <param name="ofEtcd">The rounds of etcd, if there are any.</param>
    /// <param name="hasGoMembers">Whether the cluster may give the kinds of wrong answers that etcd gives.</param>
    public static IEnumerable<Shortfall> Find(IReadOnlyList<SceneOutcome> runs, IReadOnlyList<SceneOutcome> ofEtcd, bool hasGoMembers) => Measure.All
        .Select(measure => Find(measure, runs, ofEtcd, hasGoMembers).ToList()).SelectMany(static found => found is [{ Client: null } whole, ..] ? [whole] : found);

    public override string ToString() =>
        $"{Measure}{(Client is null ? "" : $" of {Client}")}: {Text(Figures)}{Measure.Unit}{(OfEtcd.Count == 0 ? "" : $", with etcd {Text(OfEtcd)}")}";

    private static IEnumerable<Shortfall> Find(Measure measure, IReadOnlyList<SceneOutcome> runs, IReadOnlyList<SceneOutcome> ofEtcd, bool hasGoMembers) =>
        from client in runs.SelectMany(static run => run.Clients).Select(static one => one.Client).Distinct(StringComparer.Ordinal).Prepend(null)
        let finding = new Shortfall(measure, client, Read(runs, measure, client), Read(ofEtcd, measure, client))
        where measure.Evidence == Evidence.Wrong
            ? finding.Figures.Sum() > 0 && (finding.OfEtcd.Sum() == 0 || !hasGoMembers)
            : finding is { Figures.Count: > 0, OfEtcd.Count: > 0 } && measure.IsWorse(
                measure.CountsOnce && finding.OfEtcd.Sum() == 0 ? finding.Figures.Max() : finding.Figures.Min(), finding.OfEtcd.Max(), client is null)
        select finding;

    private static string Text(IEnumerable<double> figures) => string.Join(" / ", figures.Select(static figure => $"{figure:0.##}"));

    private static double[] Read(IEnumerable<SceneOutcome> runs, Measure measure, string? client) =>
        [.. runs.Select(run => client is null ? measure.OfCluster(run) : measure.OfClient(run.Clients.Single(one => one.Client == client))).OfType<double>()];
}
