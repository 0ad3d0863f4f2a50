using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>Implements <c>tools/histories</c>: runs many histories concurrently.</summary>
internal static class HistoryProgram
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        var flags = arguments.Select(argument => argument.Split('=', 2)).ToDictionary(
            pair => pair[0], pair => pair.Length > 1 ? pair[1] : "", StringComparer.Ordinal);
        ulong Number(string flag, ulong fallback) =>
            flags.Remove(flag, out var text) ? ulong.Parse(text, CultureInfo.InvariantCulture) : fallback;
        var first = Number("--seed", 1);
        var count = Number("--count", 100);
        var jobs = (int)Number("--jobs", 4);
        var keeps = flags.Remove("--keep");
        var shows = flags.Remove("--show");
        var parent = flags.Remove("--dir", out var given) ? given : Path.GetTempPath();
        if (flags.Count > 0)
        {
            await Console.Error.WriteLineAsync($"unknown: {string.Join(' ', flags.Keys)}");
            return 2;
        }

        var folder = Directory.CreateDirectory(Path.Combine(parent, $"histories-{Environment.ProcessId}")).FullName;
        using var stop = new CancellationTokenSource();
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }

        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        var summary = new HistorySummary();
        var clock = Stopwatch.StartNew();
        await HistoryRun.RunAsync(first, count, Releases.Newest, jobs, folder, keeps, result =>
        {
            summary.Add(result);
            if (shows || result.Difference is not null || result.Void is not null)
            {
                Console.WriteLine(result);
            }

            if (summary.Count % 50 == 0)
            {
                Console.WriteLine($"{summary.Count} histories, {summary.Differences} differences, {clock.Elapsed:hh\\:mm\\:ss}");
            }
        }, stop.Token);
        Console.WriteLine(summary);
        if (OptionalReleases.LeftOut(ServerKind.Go36, ServerKind.Go37) is { } leftOut)
        {
            Console.WriteLine($"releases after 3.{Releases.Newest}: {leftOut}");
        }

        if (!Directory.EnumerateFileSystemEntries(folder).Any())
        {
            Directory.Delete(folder);
        }

        return summary.Differences > 0 || stop.IsCancellationRequested ? 1 : 0;
    }
}
