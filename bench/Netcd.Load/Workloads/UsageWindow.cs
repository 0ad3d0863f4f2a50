using System.Diagnostics;
using Netcd.Load.Comparison;
using Netcd.Load.Stalls;

namespace Netcd.Load.Workloads;

/// <summary>Lets a workload mark its measured part, so that preparation and final checks do not count.</summary>
/// <param name="server">The server's name in the output.</param>
/// <param name="read">Reads the server's usage. It is null if the server's process is unknown.</param>
internal sealed class UsageWindow(string server, Func<ServerUsage>? read)
{
    public ServerUsage Before { get; private set; }

    public ServerUsage After { get; private set; }

    public double CpuSeconds => After.CpuSeconds - Before.CpuSeconds;

    public Spell Measured { get; private set; }

    /// <summary>Gets the calls of the workloads that do not wait for earlier ones, with <c>--stalls</c>.</summary>
    public StallLog? Stalls { get; init; }

    public void Begin()
    {
        Before = read?.Invoke() ?? default;
        Measured = Measured with { Began = Stopwatch.GetTimestamp() };
    }

    public void End()
    {
        Measured = Measured with { Ended = Stopwatch.GetTimestamp() };
        After = read?.Invoke() ?? default;
    }

    /// <summary>Returns figures that depend on the usage, or none if the server's process is unknown.</summary>
    public LoadFigure[] IfKnown(params LoadFigure[] figures) => read is null ? [] : figures;

    /// <summary>Prints the present usage to standard error, which keeps it out of the tables.</summary>
    public async Task PrintSampleAsync(TimeSpan elapsed)
    {
        if (read?.Invoke() is { } now)
        {
            await Console.Error.WriteLineAsync(
                $"{server} after {elapsed.TotalSeconds:f0} s: CPU {now.CpuSeconds - Before.CpuSeconds:f3} s, "
                + $"RSS {now.RssBytes / 1e6:f1} MB, anonymous {now.AnonymousBytes / 1e6:f1} MB");
        }
    }
}
