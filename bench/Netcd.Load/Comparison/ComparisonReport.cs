namespace Netcd.Load.Comparison;

/// <summary>
/// Prints the medians of each program, and their ratios to those of the last program. The worst figure of any round
/// follows its median in brackets. A second table has the figures that only some workloads report.
/// </summary>
internal sealed class ComparisonReport(string[] programs)
{
    private readonly List<string> _figureRows = [];

    public void PrintHead() => PrintTitles(
        ["workload", "server", "requests/s", "p50 ms", "p99 ms", "CPU s per 100k", "peak RSS MB", "CPU in all rounds"]);

    /// <summary>Prints a scenario. There is one list of rounds for each program.</summary>
    public void Print(string title, List<Measurement>[] rounds)
    {
        var medians = Array.ConvertAll(rounds, Median);
        foreach (var (name, m, all) in programs.Zip(medians, rounds))
        {
            var cpu = all.ConvertAll(round => round.CpuSecondsPer100k);
            Console.Out.WriteLine(
                $"| {title} | {name} | {m.PerSecond:f0} ({all.Min(round => round.PerSecond):f0}) | "
                + $"{m.P50Milliseconds:f2} ({all.Max(round => round.P50Milliseconds):f2}) | "
                + $"{m.P99Milliseconds:f2} ({all.Max(round => round.P99Milliseconds):f2}) | "
                + $"{m.CpuSecondsPer100k:f3} | "
                + $"{m.PeakRssBytes / 1e6:f0} ({all.Max(round => round.PeakRssBytes) / 1e6:f0}) | {Spread(cpu)} |");
        }

        var ours = medians[^1];
        foreach (var (name, theirs) in programs[..^1].Zip(medians))
        {
            Console.Out.WriteLine(
                $"| | **{name} / {programs[^1]}** | {theirs.PerSecond / ours.PerSecond:f2} | "
                + $"{theirs.P50Milliseconds / ours.P50Milliseconds:f2} | "
                + $"{theirs.P99Milliseconds / ours.P99Milliseconds:f2} | "
                + $"**{theirs.CpuSecondsPer100k / ours.CpuSecondsPer100k:f2}** | "
                + $"{(double)theirs.PeakRssBytes / ours.PeakRssBytes:f2} | |");
        }

        foreach (var (index, figure) in rounds[0][0].Figures.Index())
        {
            var values = Array.ConvertAll(rounds, all => Middle(all, m => m.Figures[index].Value));
            var ratios = values[..^1].Select(value => values[^1] > 0 ? $"**{value / values[^1]:f2}**" : "");
            var cells = values.Zip(
                rounds, (value, all) => $"{value:0.###} ({all.Max(m => m.Figures[index].Value):0.###})");
            _figureRows.Add(Row([title, figure.Name, .. cells, .. ratios]));
        }
    }

    /// <summary>Prints the bare server's CPU time, if it has rounds, and the first program's ratio to it.</summary>
    public void PrintBare(List<double> rounds, List<Measurement> first)
    {
        if (rounds.Count > 0)
        {
            var bare = rounds.Order().ElementAt(rounds.Count / 2);
            Console.Out.WriteLine($"| | bare server | | | | {bare:f3} | | {Spread(rounds)} |");
            Console.Out.WriteLine(
                $"| | **{programs[0]} / bare** | | | | **{Median(first).CpuSecondsPer100k / bare:f2}** | | |");
        }
    }

    public void PrintFigures()
    {
        if (_figureRows.Count > 0)
        {
            Console.Out.WriteLine();
            var ratios = programs[..^1].Select(name => $"{name} / {programs[^1]}");
            PrintTitles(["workload", "figure", .. programs, .. ratios]);
            _figureRows.ForEach(Console.Out.WriteLine);
        }
    }

    // It shows whether a difference between medians is more than noise.
    private static string Spread(List<double> rounds) => $"{rounds.Min():f3} to {rounds.Max():f3}";

    private static string Row(string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static void PrintTitles(string[] titles) =>
        Console.Out.WriteLine($"{Row(titles)}\n|{string.Concat(titles.Select(_ => "---|"))}");

    private static Measurement Median(List<Measurement> rounds) =>
        new(
            Middle(rounds, m => m.PerSecond), Middle(rounds, m => m.P50Milliseconds),
            Middle(rounds, m => m.P99Milliseconds), Middle(rounds, m => m.CpuSecondsPer100k),
            (long)Middle(rounds, m => m.PeakRssBytes));

    private static double Middle(List<Measurement> rounds, Func<Measurement, double> value) =>
        rounds.Select(value).Order().ElementAt(rounds.Count / 2);
}
