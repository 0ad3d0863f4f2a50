using System.Diagnostics;
using System.Text.Json;

namespace Netcd.Simulation.Running;

/// <summary>
/// Runs many seeds in parts, each in a process of its own. The state file gets a line for each finished part, so a
/// campaign can be interrupted and resumed. Parts with failures run again.
/// </summary>
internal sealed class Campaign(SimCommand command)
{
    // A new process spends its first seconds compiling.
    private const ulong PartSeedsMax = 2000;

    private readonly Lock _gate = new();
    private readonly Tally _tally = new();
    private readonly Queue<(ulong First, ulong Last)> _parts = new();
    private ulong _hash;
    private bool _hasFailed;

    private ulong SeedCount => command.Last - command.First + 1;

    public int Run()
    {
        var size = Math.Min(PartSeedsMax, (SeedCount + (ulong)command.Jobs - 1) / (ulong)command.Jobs);
        var next = command.First;
        foreach (var done in ReadState().Where(done => done.First >= next && done.Last <= command.Last && done.Failures.Count == 0))
        {
            Plan(next, done.First, size);
            Add(done);
            next = done.Last + 1;
        }

        Plan(next, command.Last + 1, size);
        var workers = Enumerable.Range(0, command.Jobs).Select(_ => new Thread(Work)).ToList();
        workers.ForEach(static worker => worker.Start());
        workers.ForEach(static worker => worker.Join());
        BatchResult.PrintEnd(_tally, _hash, command.ShowsCounts);
        return _hasFailed ? 1 : 0;
    }

    private void Plan(ulong first, ulong end, ulong size)
    {
        for (; first < end; first += size)
        {
            _parts.Enqueue((first, Math.Min(first + size, end) - 1));
        }
    }

    private List<BatchResult> ReadState()
    {
        try
        {
            return File.Exists(command.StateFile)
                ? [.. File.ReadLines(command.StateFile).Select(BatchResult.Parse).OrderBy(static result => result.First)]
                : [];
        }
        catch (JsonException wrong)
        {
            throw new FormatException($"{command.StateFile} is not the state of a campaign", wrong);
        }
    }

    private void Work()
    {
        while (TakePart() is var (first, last))
        {
            var start = new ProcessStartInfo(Environment.ProcessPath!, [$"--seeds={first}..{last}", "--part", .. PartOptions()]) // Known on Linux.
            {
                RedirectStandardOutput = true,
            };
            using var process = Process.Start(start)!; // Null only with a shell.
            var lines = process.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
            process.WaitForExit();
            lock (_gate)
            {
                _hasFailed |= process.ExitCode != 0;
                Array.ForEach(process.ExitCode is 0 or 1 ? lines[..^1] : lines, Console.WriteLine);
                if (process.ExitCode is 0 or 1)
                {
                    Finish(lines[^1]);
                }
                else
                {
                    Console.WriteLine($"the process of seeds {first}..{last} ended with status {process.ExitCode}");
                }
            }
        }
    }

    private IEnumerable<string> PartOptions() =>
    [
        .. command.RunOptions,
        .. command.KeepsGoing ? ["--keep-going"] : Array.Empty<string>(),
        .. command.Request.CrashStatesFolder is { } folder ? [$"--crash-states={folder}"] : Array.Empty<string>(),
    ];

    private (ulong First, ulong Last)? TakePart()
    {
        lock (_gate)
        {
            return (command.KeepsGoing || !_hasFailed) && _parts.TryDequeue(out var part) ? part : null;
        }
    }

    private void Finish(string line)
    {
        Add(BatchResult.Parse(line));
        if (command.StateFile is { } file)
        {
            File.AppendAllLines(file, [line]);
        }

        Console.Error.WriteLine($"{_tally[Tally.Seeds]} of {SeedCount} seeds, {_tally[Tally.Failures]} failed");
    }

    private void Add(BatchResult result)
    {
        _hash += result.Hash;
        foreach (var (name, count) in result.Counts)
        {
            _tally.Add(name, count);
        }
    }
}
