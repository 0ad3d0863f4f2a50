using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Simulation.Tests;

/// <summary>What a process of the simulator has printed.</summary>
internal sealed record SimulatorOutput(int Status, string Text, string Errors)
{
    public string LastLine => Text.TrimEnd().Split('\n')[^1];

    public string Hash => LastLine.Split("trace ")[1];

    public static async Task<SimulatorOutput> RunAsync(string arguments, int? processors = null, int? cpuSecondsMax = null)
    {
        var program = Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.Simulation/bin/Release/net10.0/Netcd.Simulation");

        // Tests of real servers run at the same time.
        var limited = cpuSecondsMax is null ? "" : $"prlimit --cpu={cpuSecondsMax} ";
        var start = new ProcessStartInfo("nice", $"-n 19 {limited}\"{program}\" {arguments}") { RedirectStandardOutput = true, RedirectStandardError = true };

        // Compiling each method once halves the cost of a short run. But the start then needs more than a low limit allows.
        if (cpuSecondsMax is null)
        {
            start.Environment["DOTNET_TieredCompilation"] = "0";
        }

        if (processors is not null)
        {
            start.Environment["DOTNET_PROCESSOR_COUNT"] = $"{processors}";
        }

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(55));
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

    public SimulatorOutput With(int status)
    {
        Assert.True(Status == status, $"status {Status}\n{Text[Math.Max(0, Text.Length - 20_000)..]}\n{Errors}");
        return this;
    }

    /// <summary>The number in front of a name in the last line.</summary>
    public long Count(string name) => long.Parse(LastLine.Split(", ").Single(part => part.EndsWith(name, StringComparison.Ordinal)).Split(' ')[0]);
}
