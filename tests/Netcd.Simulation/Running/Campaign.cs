using System.Text.Json;

namespace Netcd.Simulation.Running;

/// <summary>
/// Runs many seeds in parts, on several processes. The state file gets a line for each finished part, so a campaign
/// can be interrupted and resumed. Parts with failures run again, and so do those of other code or other options.
/// </summary>
internal sealed class Campaign(SimCommand command)
{
    private const ulong PartSeedsMax = 250;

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
        var state = ReadState();
        var origin = command.Origin;
        if (state.RemoveAll(done => done.Origin != origin) is > 0 and var others)
        {
            Console.Error.WriteLine($"{others} parts in {command.StateFile} ran with other code or options, and do not count");
        }

        foreach (var done in state.Where(done => done.First >= next && done.Last <= command.Last && done.Failures.Count == 0))
        {
            Plan(next, done.First, size);
            Add(done);
            next = done.Last + 1;
        }

        Plan(next, command.Last + 1, size);
        var workers = Enumerable.Range(0, command.Jobs).Select(_ => new Thread(Work)).ToList();
        workers.ForEach(static worker => worker.Start());
        workers.ForEach(static worker => worker.Join());
        return BatchResult.PrintEnd(_tally, _hash, command) && !_hasFailed ? 0 : 1;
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
        while (TakePart() is { } part)
        {
            using var worker = new CampaignWorker(PartOptions());
            while (Run(worker, part) && TakePart() is { } next)
            {
                part = next;
            }
        }
    }

    // False if the worker is lost.
    private bool Run(CampaignWorker worker, (ulong First, ulong Last) part)
    {
        var lines = new List<string>();
        var result = worker.Run(part.First, part.Last, lines);
        lock (_gate)
        {
            if (result is not null && result.Origin != command.Origin)
            {
                lines.Add($"the code has changed during the campaign; seeds {part.First}..{part.Last} are not counted");
                result = null;
            }

            lines.ForEach(Console.WriteLine);
            _hasFailed |= result is not { Failures.Count: 0 };
            if (result is null)
            {
                _tally.Add(Tally.Failures);
                return false;
            }

            Finish(result);
            return true;
        }
    }

    private IEnumerable<string> PartOptions() =>
    [
        .. command.RunOptions,
        .. command.Request.IsRecording ? [command.Request.ShowsMessages ? "--trace=messages" : "--trace"] : Array.Empty<string>(),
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

    private void Finish(BatchResult result)
    {
        Add(result);
        if (command.StateFile is { } file)
        {
            File.AppendAllLines(file, [result.ToLine()]);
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
