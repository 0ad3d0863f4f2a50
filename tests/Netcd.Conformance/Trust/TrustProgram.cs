using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Netcd.Conformance.Trust;

/// <summary>Implements <c>tools/compare-trust</c>.</summary>
internal static class TrustProgram
{
    private const int ProgressEvery = 100;

    public static async Task<int> RunAsync(string[] arguments)
    {
        var flags = arguments.Select(argument => argument.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => pair.Length > 1 ? pair[1] : "");
        var seeds = ParseSeeds(flags.GetValueOrDefault("--seeds", "1..5000"));
        if (seeds is [] || !int.TryParse(flags.GetValueOrDefault("--jobs", "4"), out var jobs) || jobs < 1)
        {
            await Console.Error.WriteLineAsync("--seeds takes numbers from 1 on, as in 7,20..30, and --jobs one");
            return 2;
        }

        using var stop = new CancellationTokenSource();
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }

        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        var parent = flags.GetValueOrDefault("--dir", Path.GetTempPath());
        var comparison = new TrustComparison(Path.Combine(parent, $"compare-trust-{Environment.ProcessId}"));
        var (clock, report) = (Stopwatch.StartNew(), comparison.Report);
        comparison.Compared = results =>
        {
            if (results.Any(result => result.IsFault))
            {
                Console.WriteLine(comparison.Describe(results));
            }
            else if (flags.ContainsKey("--show"))
            {
                Console.WriteLine($"seed {results[0].Pki.Seed}: {results[0].Pki}\n{string.Join('\n', results)}");
            }

            if (report.Pkis % ProgressEvery == 0)
            {
                Console.WriteLine($"{report.Pkis} of {seeds.Count} PKIs, {report.Faults} differ, {clock.Elapsed:mm\\:ss}");
            }
        };
        try
        {
            await comparison.RunAsync(seeds, jobs, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Console.WriteLine("interrupted");
        }

        Console.WriteLine(report);
        return report.Faults == 0 && report.Pkis == seeds.Count ? 0 : 1;
    }

    // Returns no seeds if the text is malformed.
    private static List<int> ParseSeeds(string text)
    {
        var ranges = text.Split(',')
            .Select(range => range.Split("..").Select(end => int.TryParse(end, out var seed) ? seed : 0).ToArray())
            .ToList();
        return ranges.TrueForAll(ends => ends.Length <= 2 && ends[0] >= 1 && ends[^1] >= ends[0])
            ? [.. ranges.SelectMany(ends => Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)).Distinct()]
            : [];
    }
}
