using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Staging;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Verdicts;

/// <summary>Plays a scene on several clusters at the same time, so that the machine's load is the same for all, and judges them.</summary>
/// <param name="scene">The scene.</param>
/// <param name="clusters">Their names. The first one called go is the standard for the others.</param>
internal sealed class Comparison(FaultScene scene, IReadOnlyList<string> clusters)
{
    /// <summary>A difference counts if it shows in so many rounds.</summary>
    public const int RoundsOfProof = 3;

    private readonly List<SceneOutcome>[] _runs = [.. clusters.Select(static _ => new List<SceneOutcome>())];
    private readonly int _standard = clusters.ToList().IndexOf("go");
    private readonly List<string> _problems = [];
    private List<(string Cluster, Shortfall Shortfall)> _first = [];

    public FaultScene Scene => scene;

    /// <summary>The least number of rounds.</summary>
    public int Rounds { get; init; } = 1;

    /// <summary>Whether the figures count that depend on the machine's speed.</summary>
    public bool IsTimed { get; init; } = true;

    public string? LogFolder { get; init; }

    /// <summary>Plays the scene once. Tests of the verdict replace it.</summary>
    public Func<FaultScene, IReadOnlyList<ServerKind>, string?, CancellationToken, Task<SceneOutcome>> Play { get; init; } = SceneRun.PlayAsync;

    public IEnumerable<(string Cluster, IReadOnlyList<SceneOutcome> Runs)> Results =>
        clusters.Zip(_runs, static (cluster, runs) => (cluster, (IReadOnlyList<SceneOutcome>)runs)).Where(static one => one.Item2.Count > 0);

    /// <summary>Differences without an excuse, and runs that could not be judged.</summary>
    public IReadOnlyList<string> Failures =>
        [.. _problems, .. Findings.Where(one => ExcuseFor(one.Shortfall) is null).Select(static one => $"{one.Cluster} is worse in {one.Shortfall}")];

    public IReadOnlyList<string> Excused =>
        [.. Findings.Where(one => ExcuseFor(one.Shortfall) is not null).Select(one => $"{one.Cluster} is worse in {one.Shortfall} ({ExcuseFor(one.Shortfall)})")];

    /// <summary>What is neither a failure nor proved to be fine.</summary>
    public IReadOnlyList<string> Doubts =>
    [
        .. _first.Where(early => !Findings.Any(one => one.Cluster == early.Cluster && one.Shortfall.Measure == early.Shortfall.Measure))
            .Select(static one => $"{one.Cluster} was worse at first, but not in every round: {one.Shortfall}"),
        .. Results.Where(static one => one.Runs.Any(static run => !run.IsDataChecked))
            .Select(static one => $"no member of {one.Cluster} served at the end, so its data was not checked"),
    ];

    private IEnumerable<(string Cluster, Shortfall Shortfall)> Findings =>
        from index in Enumerable.Range(0, clusters.Count)
        where index != _standard
        from finding in Shortfall.Find(_runs[index], _standard < 0 ? [] : _runs[_standard], scene.KindsOf(clusters[index]).Any(static kind => kind != ServerKind.Netcd))
        where IsTimed || finding.Measure.Evidence != Evidence.Timed
        select (clusters[index], finding);

    public async Task RunAsync(CancellationToken stop)
    {
        for (var round = 1; _problems.Count == 0 && (round <= Rounds || (round <= RoundsOfProof && NeedsProof())); round++)
        {
            await Task.WhenAll(Enumerable.Range(0, clusters.Count).Select(index => PlayAsync(index, round, stop)));
            _first = round == 1 ? [.. Findings] : _first;
        }

        bool NeedsProof() => Findings.Any(one => one.Shortfall.Measure.Evidence != Evidence.Wrong && ExcuseFor(one.Shortfall) is null);
    }

    // Nothing excuses a wrong answer.
    private string? ExcuseFor(Shortfall finding) => finding.Measure.Evidence == Evidence.Wrong ? null : scene.Faults
        .Select(static fault => (Kind: "the price of right answers", Excuse: fault.Price))
        .Concat(KnownFailures.Of(scene).Select(static excuse => (Kind: "a known failure", Excuse: (Excuse?)excuse)))
        .Where(one => one.Excuse?.Measures.Contains(finding.Measure) == true).Select(static one => $"{one.Kind}: {one.Excuse?.Reason}").FirstOrDefault();

    private async Task PlayAsync(int index, int round, CancellationToken stop)
    {
        var cluster = clusters[index];
        var folder = LogFolder is null ? null : Path.Combine(LogFolder, scene.Name.Replace('/', ' '), $"{index + 1} {cluster}, round {round}");
        try
        {
            var outcome = await Play(scene, scene.KindsOf(cluster), folder, stop);
            _runs[index].Add(outcome);
            if (_standard < 0 && outcome.Level is null)
            {
                Note($"{cluster} has not recovered, and no cluster of etcd shows whether it could");
            }

            if (cluster == "netcd" && !outcome.HasReacted)
            {
                Note($"no member of netcd has logged \"{scene.Reaction}\"");
            }
        }
        catch (Exception problem) when (!stop.IsCancellationRequested && problem is not MissingNeedException)
        {
            Note($"{cluster} could not be measured: {problem.Message.ReplaceLineEndings(" ")}");
        }
    }

    private void Note(string problem)
    {
        lock (_problems)
        {
            _problems.Add(problem);
        }
    }
}
