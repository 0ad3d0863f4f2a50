using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Simulation.Tests;

/// <summary>What a process of the simulator has printed.</summary>
internal sealed record SimulatorOutput(int Status, string Text, string Errors)
{
    private const string Program = "tests/Netcd.Simulation/bin/Release/net11.0/Netcd.Simulation";

    // ./test has built it already, and then this only compares the sources.
    private static readonly Lazy<Task<SimulatorOutput>> PlantedBuild = new(static () => RunAsync(
        new ProcessStartInfo(Path.Combine(Fixtures.RepositoryRoot, "tests/plants"), "build")
        {
            Environment = { ["UseSharedCompilation"] = "false", ["MSBUILDDISABLENODEREUSE"] = "1" },
        }));

    public string LastLine => Text.TrimEnd().Split('\n')[^1];

    public string Hash => LastLine.Split("trace ")[1];

    /// <summary>Runs the simulator with the released assemblies.</summary>
    public static Task<SimulatorOutput> RunAsync(string arguments, int? processors = null, int? cpuSecondsMax = null) =>
        RunAsync(Program, arguments, processors, cpuSecondsMax);

    /// <summary>Runs the simulator that has the planted faults.</summary>
    public static async Task<SimulatorOutput> RunPlantedAsync(string arguments, int? cpuSecondsMax = null)
    {
        (await PlantedBuild.Value).With(0);
        return await RunAsync($"artifacts/planted/{Program}", arguments, processors: null, cpuSecondsMax);
    }

    public SimulatorOutput With(int status)
    {
        Assert.True(Status == status, $"status {Status}\n{Text[Math.Max(0, Text.Length - 20_000)..]}\n{Errors}");
        return this;
    }

    /// <summary>The number in front of a name in the last line.</summary>
    public long Count(string name) => long.Parse(LastLine.Split(", ").Single(part => part.EndsWith(name, StringComparison.Ordinal)).Split(' ')[0]);

    private static Task<SimulatorOutput> RunAsync(string path, string arguments, int? processors, int? cpuSecondsMax)
    {
        var program = Path.Combine(Fixtures.RepositoryRoot, path);

        // Tests of real servers run at the same time.
        var limited = cpuSecondsMax is null ? "" : $"prlimit --cpu={cpuSecondsMax} ";
        var start = new ProcessStartInfo("nice", $"-n 19 {limited}\"{program}\" {arguments}");

        // Compiling each method once halves the cost of a short run. But the start then needs more than a low limit allows.
        if (cpuSecondsMax is null)
        {
            start.Environment["DOTNET_TieredCompilation"] = "0";
        }

        if (processors is not null)
        {
            start.Environment["DOTNET_PROCESSOR_COUNT"] = $"{processors}";
        }

        return RunAsync(start);
    }

    private static async Task<SimulatorOutput> RunAsync(ProcessStartInfo start)
    {
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);

        // With its low priority, it gets few turns until the tests of real servers have ended. That can take an hour.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(115));
        using var process = Process.Start(start)!; // Null only with a shell.
        try
        {
            var (text, errors) = (process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
            await process.WaitForExitAsync(limit.Token);
            return new SimulatorOutput(process.ExitCode, await text, await errors);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }
}
