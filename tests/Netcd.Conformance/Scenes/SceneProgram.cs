using System.Runtime.InteropServices;
using Netcd.Conformance.Scenes.Verdicts;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes;

/// <summary>Implements <c>bench/run faults</c>, which has checked that numbers are numbers.</summary>
internal static class SceneProgram
{
    private static readonly TimeSpan ClientsPause = TimeSpan.FromSeconds(20);

    public static async Task<int> RunAsync(string[] arguments)
    {
        var flags = arguments.Select(static argument => argument.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair.Length > 1 ? pair[1] : "", StringComparer.Ordinal);
        var clusters = flags.GetValueOrDefault("--clusters", "netcd,go").Split(',');
        var scenes = ScenesOf(flags).Where(scene => flags.GetValueOrDefault("--only", "").Split(',').Any(scene.Name.Contains)).ToList();
        if (scenes.Count == 0 || !clusters.All(static name => name is "netcd" or "go" or "mixed"))
        {
            await Console.Error.WriteLineAsync(
                scenes.Count == 0 ? "--only matches no scene; bench/run faults --list prints their names" : "--clusters takes netcd, go and mixed");
            return 2;
        }

        if (flags.ContainsKey("--list"))
        {
            scenes.ForEach(Console.WriteLine);
            return 0;
        }

        var comparisons = scenes.ConvertAll(scene => new Comparison(scene, clusters)
        {
            Rounds = int.Parse(flags.GetValueOrDefault("--rounds", "1")),
            LogFolder = flags.GetValueOrDefault("--logs"),
        });
        try
        {
            return await CompareAsync(comparisons, int.Parse(flags.GetValueOrDefault("--jobs", "1")));
        }
        catch (Exception problem) when (problem is MissingNeedException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(problem is MissingNeedException ? problem.Message : "stopped by a signal");
            return 2;
        }
    }

    private static IEnumerable<FaultScene> ScenesOf(Dictionary<string, string> flags)
    {
        var seed = ulong.Parse(flags.GetValueOrDefault("--seed", "1"));
        return flags.TryGetValue("--seconds", out var seconds) ? [Repertoire.Clients(TimeSpan.FromSeconds(int.Parse(seconds)), ClientsPause)]
            : flags.TryGetValue("--pairs", out var pairs) ? Enumerable.Range(0, int.Parse(pairs)).Select(number => Repertoire.Pair(seed + (ulong)number))
            : Repertoire.Named.Select(scene => scene with { Seed = seed });
    }

    private static async Task<int> CompareAsync(List<Comparison> comparisons, int jobs)
    {
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        var done = 0;
        Console.WriteLine(SceneReport.ClusterHead);
        await Parallel.ForEachAsync(comparisons, new ParallelOptions { MaxDegreeOfParallelism = jobs, CancellationToken = stop.Token }, async (comparison, token) =>
        {
            await comparison.RunAsync(token);
            Console.WriteLine(string.Join('\n', SceneReport.ClusterRows(comparison)));
            await Console.Error.WriteLineAsync(
                $"{Interlocked.Increment(ref done)} of {comparisons.Count}: {comparison.Scene}{string.Concat(comparison.Failures.Select(static line => $"\n  {line}"))}",
                CancellationToken.None);
            if (comparison.LogFolder is { } logs)
            {
                await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(logs).FullName, $"{comparison.Scene.Name.Replace('/', ' ')}.md"), SceneReport.Details(comparison), token);
            }
        });

        if (comparisons is [var only])
        {
            Console.WriteLine(string.Join('\n', ["", SceneReport.ClientHead, .. SceneReport.ClientRows(only)]));
        }

        Print("in doubt", comparisons, static comparison => comparison.Doubts);
        Print("excused", comparisons, static comparison => comparison.Excused);
        return Print("failed", comparisons, static comparison => comparison.Failures) > 0 ? 1 : 0;

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }

    private static int Print(string title, List<Comparison> comparisons, Func<Comparison, IReadOnlyList<string>> lines)
    {
        var listed = comparisons.FindAll(comparison => lines(comparison).Count > 0);
        Console.WriteLine($"\n{title}: {listed.Count} of {comparisons.Count} scenes");
        listed.ForEach(comparison => Console.WriteLine($"  {comparison.Scene}\n    {string.Join("\n    ", lines(comparison))}"));
        return listed.Count;
    }
}
