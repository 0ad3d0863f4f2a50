using System.Globalization;

namespace Netcd.Load.Comparison;

/// <summary>
/// Measures the CPU time that the access log adds to a put. That is less than the noise between two rounds of a
/// <see cref="Comparer"/>. So all servers stay up, and take many turns of under a second.
/// </summary>
internal sealed class AccessLogMeter(LoadOptions options)
{
    private const int PutsPerTurn = 50_000;
    private const double AddedShareMax = 0.15;

    private readonly int _rounds = Math.Max(2, options.Positive("rounds", 40));

    /// <summary>Returns whether the log is cheap enough. Throws if a put fails, or lacks its line.</summary>
    public async Task<bool> RunAsync()
    {
        var (root, netcd) = (Directory.CreateTempSubdirectory("netcd-access-").FullName, options.Required("netcd"));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(root, isExiting: true);
        using var off = await ServersUnderLoad.StartAsync(netcd, $"{root}/off", null, 1);
        using var on = await ServersUnderLoad.StartAsync(
            netcd, $"{root}/on", null, 1, [$"--access-log={root}/access.log"]);
        using var before = options.Has("before")
            ? await ServersUnderLoad.StartAsync(options.Required("before"), $"{root}/before", null, 1)
            : null;

        var seconds = await TakeTurnsAsync(before is null ? [off, on] : [off, on, before]);
        LoadException.ThrowUnless(
            await HasLinesAsync(root, (long)_rounds * PutsPerTurn), "the access log lacks lines");
        if (before is not null)
        {
            Report("off, beside the older program", seconds[0], seconds[2]);
        }

        return Report("on, beside off", seconds[1], seconds[0]) <= AddedShareMax;
    }

    // Dropping lines would be cheap.
    private static async Task<bool> HasLinesAsync(string data, long puts)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200));
        var lines = Directory.GetFiles(data, "access*.log").SelectMany(File.ReadLines)
            .CountBy(static line => line.Contains("\"dropped\"", StringComparison.Ordinal)).ToDictionary();
        return !lines.ContainsKey(true) && lines.GetValueOrDefault(false) >= puts;
    }

    // Returns the CPU seconds of each server in each round, with the work that it does after its turn.
    private async Task<double[][]> TakeTurnsAsync(ServersUnderLoad[] servers)
    {
        var seconds = Array.ConvertAll(servers, _ => new double[_rounds]);
        var used = Array.ConvertAll(servers, static server => server.Usage.CpuSeconds);
        for (var round = 0; round < _rounds; round++)
        {
            foreach (var server in round % 2 == 0 ? servers : Enumerable.Reverse(servers))
            {
                await Comparer.LoadAsync(
                    "put", options.With([$"--endpoint={server.Endpoints}", $"--total={PutsPerTurn}"]));
            }

            foreach (var (index, server) in servers.Index())
            {
                seconds[index][round] = server.Usage.CpuSeconds - used[index];
                used[index] += seconds[index][round];
            }

            Console.Error.Write(round + 1 < _rounds ? "." : ".\n");
        }

        return seconds;
    }

    private double Report(string title, double[] ours, double[] theirs)
    {
        var ratio = ours.Sum() / theirs.Sum();
        var variance = ours.Zip(theirs, (one, other) => Math.Pow(one - (ratio * other), 2)).Sum() / (_rounds - 1);
        var error = Math.Sqrt(variance / _rounds) / theirs.Average();
        Console.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{title}: {ours.Average() * 1e6 / PutsPerTurn:f1} and {theirs.Average() * 1e6 / PutsPerTurn:f1} µs a put, "
            + $"{(ratio - 1) * 100:+0.0;-0.0} % with a standard error of {error * 100:f1}"));
        return ratio - 1;
    }
}
