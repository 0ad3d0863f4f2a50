using System.Diagnostics;

namespace Netcd.Simulation.Running;

/// <summary>A process that runs the parts of a campaign, one after the other, so that it compiles its code only once.</summary>
internal sealed class CampaignWorker(IEnumerable<string> options) : IDisposable
{
    // The slowest seeds take some seconds. A step that never returns is not an event, so only real time shows it.
    private static readonly TimeSpan SeedTimeMax = TimeSpan.FromMinutes(10);

    private readonly Process _process = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, ["--worker", .. options]) // Known on Linux.
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!; // Null only with a shell.

    /// <summary>The other side: runs the seeds that each line of input names.</summary>
    public static int Serve(SimCommand command)
    {
        // Read now, before a build can replace the files.
        _ = command.Origin;
        var pool = new CapturedPool();
        while (Console.ReadLine()?.Split(' ') is [var first, var last])
        {
            var part = command with { First = ulong.Parse(first), Last = ulong.Parse(last) };
            Console.WriteLine(new SeedBatch(part, pool).Run(static seed => Console.WriteLine($"#{seed}")).ToLine());
        }

        return 0;
    }

    /// <summary>Runs a part, and collects what it prints. Returns null if the process has ended or hangs.</summary>
    public BatchResult? Run(ulong first, ulong last, List<string> lines)
    {
        var seed = first;
        Tell(input => input.WriteLine($"{first} {last}"));
        using var watchdog = new Timer(_ => _process.Kill(), null, SeedTimeMax, Timeout.InfiniteTimeSpan);
        while (_process.StandardOutput.ReadLine() is { } line)
        {
            if (line.StartsWith("{\"First\":", StringComparison.Ordinal))
            {
                return BatchResult.Parse(line);
            }

            if (line.StartsWith('#') && ulong.TryParse(line.AsSpan(1), out var begun))
            {
                seed = begun;
                watchdog.Change(SeedTimeMax, Timeout.InfiniteTimeSpan);
            }
            else
            {
                lines.Add(line);
            }
        }

        _process.WaitForExit();
        lines.Add($"seed {seed} hung or ended its process (status {_process.ExitCode}); seeds {first}..{last} are not counted");
        return null;
    }

    public void Dispose()
    {
        Tell(static input => input.Close());
        _process.WaitForExit();
        _process.Dispose();
    }

    private void Tell(Action<StreamWriter> write)
    {
        try
        {
            write(_process.StandardInput);
        }
        catch (IOException)
        {
            // The process has ended between two parts. The end of its output shows that.
        }
    }
}
