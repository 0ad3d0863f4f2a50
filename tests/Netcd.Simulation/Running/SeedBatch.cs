using Netcd.Simulation.Planted;

namespace Netcd.Simulation.Running;

/// <summary>Runs a range of seeds in this process, one after the other.</summary>
internal sealed class SeedBatch(SimCommand command, CapturedPool pool)
{
    private const int LinesShown = 60;

    private readonly Tally _tally = new();
    private readonly List<SeedFailure> _failures = [];

    /// <summary>Runs the seeds and prints the last line. Returns the status of the program.</summary>
    public int RunAndPrint()
    {
        var result = Run(static _ => { });
        return BatchResult.PrintEnd(_tally, result.Hash, command) && result.Failures.Count == 0 ? 0 : 1;
    }

    public BatchResult Run(Action<ulong> beginning)
    {
        Plants.Active = command.Plant;
        var began = Environment.CpuUsage.TotalTime;
        var hash = 0UL;
        for (var seed = command.First; seed <= command.Last && (command.KeepsGoing || _failures.Count == 0); seed++)
        {
            beginning(seed);
            hash += RunAndCount(seed);
        }

        _tally.Add(Tally.ProcessorMicroseconds, (long)(Environment.CpuUsage.TotalTime - began).TotalMicroseconds);
        return new BatchResult(command.First, command.Last, command.Origin, hash, _tally.All.ToDictionary(), _failures);
    }

    private static void Print(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Console.WriteLine(line);
        }
    }

    // Returns the hash of the trace.
    private ulong RunAndCount(ulong seed)
    {
        var world = Run(seed, command.Request);
        _tally.Add(world.Tally);
        Print(world.Trace.Lines);
        if (world.Failure is { } failure)
        {
            Report(world, failure);
        }

        return world.Trace.Hash;
    }

    private World Run(ulong seed, RunRequest request)
    {
        var world = new World(seed, request);
        new SeedRun(world, pool).Run();
        return world;
    }

    private void Report(World world, RunFailure failure)
    {
        var first = failure.Message.Split('\n')[0];
        _failures.Add(new SeedFailure(world.Seed, failure.Check, first[..Math.Min(first.Length, 300)]));
        if (command.KeepsGoing)
        {
            Console.WriteLine(_failures[^1]);
            return;
        }

        if (!world.Trace.IsRecording)
        {
            var again = Run(world.Seed, command.Request with { IsRecording = true, CrashStatesFolder = null });
            Print([again.Trace.Lines[0], "...", .. again.Trace.Lines.SkipLast(1).TakeLast(LinesShown)]);
            if (again.Trace.Hash != world.Trace.Hash)
            {
                Console.WriteLine("This second run of the seed differs from the first: something is not deterministic.");
            }
        }

        Console.WriteLine($"seed {world.Seed} failed the check \"{failure.Check}\": {failure.Message}");
        Console.WriteLine($"repeat it with: {command.Repeating(world.Seed)}");
    }
}
