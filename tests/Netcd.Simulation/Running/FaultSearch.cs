using System.Diagnostics;

namespace Netcd.Simulation.Running;

/// <summary>
/// Runs new seeds on several processes until the time is up, and groups the failures by their check. It also plants one
/// known fault, the canary: a search that misses it could not have found anything else either.
/// </summary>
internal sealed class FaultSearch(SimCommand command, TimeSpan time)
{
    // The usual canary fails one seed in six, so chance hides it once in a hundred million searches.
    private const ulong CanarySeedsMax = 100;
    private const int SeedsShown = 5;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Stopwatch _clock = new();
    private readonly Tally _tally = new();
    private readonly List<SeedFailure> _failures = [];
    private ulong _next = command.First;
    private ulong _hash;
    private TimeSpan _nextProgress = ProgressInterval;

    public int Run()
    {
        Console.WriteLine($"searching from seed {command.First} for {time.TotalSeconds} s on {command.Jobs} processes");
        _clock.Start();
        var workers = Enumerable.Range(0, command.Jobs).Select(_ => new Thread(Work)).ToList();
        workers.ForEach(static worker => worker.Start());
        var proof = FindCanary(out var tried);
        workers.ForEach(static worker => worker.Join());

        // The canary may have gone beyond the seeds of a short search.
        tried.RemoveAll(failure => failure.Seed < _next);
        _failures.AddRange(tried);
        _tally.Add(Tally.Seeds, tried.Count);
        _tally.Add(Tally.Failures, _failures.Count - _tally[Tally.Failures]);
        PrintGroups();
        Console.WriteLine(proof is null
            ? $"the canary {command.Canary} was NOT found, so this search may be blind"
            : $"the canary {command.Canary} was found by the check \"{proof.Check}\" in seed {proof.Seed}");
        return BatchResult.PrintEnd(_tally, _hash, command) && proof is not null && _failures.Count == 0 ? 0 : 1;
    }

    private static CampaignWorker StartWorker(SimCommand options) => new([.. options.RunOptions, "--keep-going"]);

    // A seed that also fails without the canary proves nothing, and is a finding of its own.
    private SeedFailure? FindCanary(out List<SeedFailure> findings)
    {
        findings = [];
        using var planted = StartWorker(command with { Plant = command.Canary });
        using var plain = StartWorker(command);
        for (var seed = command.First; seed < command.First + CanarySeedsMax; seed++)
        {
            var lines = new List<string>();
            var with = planted.Run(seed, seed, lines);
            var without = with is { Failures: [_] } ? plain.Run(seed, seed, lines) : with;
            if (without is null)
            {
                Console.WriteLine($"while the canary was sought, {lines[^1]}");
                break;
            }

            if ((with, without) is ({ Failures: [var failure] }, { Failures: [] }))
            {
                return failure;
            }

            findings.AddRange(without.Failures);
        }

        return null;
    }

    private void Work()
    {
        while (TakeSeed() is { } seed)
        {
            using var worker = StartWorker(command);
            while (Run(worker, seed) && TakeSeed() is { } next)
            {
                seed = next;
            }
        }
    }

    // The first seed always runs, however short the time is.
    private ulong? TakeSeed()
    {
        lock (_gate)
        {
            return (_clock.Elapsed < time || _next == command.First) && _next <= command.Last ? _next++ : null;
        }
    }

    // False if the worker is lost.
    private bool Run(CampaignWorker worker, ulong seed)
    {
        var lines = new List<string>();
        var result = worker.Run(seed, seed, lines);
        lock (_gate)
        {
            _hash += result?.Hash ?? 0;
            foreach (var (name, count) in result?.Counts ?? new(StringComparer.Ordinal) { [Tally.Seeds] = 1 })
            {
                _tally.Add(name, count);
            }

            foreach (var failure in result?.Failures ?? [new SeedFailure(seed, "process", lines[^1])])
            {
                // At once, so that an interrupted search has named each kind of failure.
                if (!_failures.Exists(known => known.Check == failure.Check))
                {
                    Console.WriteLine(failure);
                }

                _failures.Add(failure);
            }

            if (_clock.Elapsed >= _nextProgress)
            {
                _nextProgress = _clock.Elapsed + ProgressInterval;
                Console.Error.WriteLine($"{_clock.Elapsed.TotalSeconds:F0} of {time.TotalSeconds} s, {_tally[Tally.Seeds]} seeds, {_failures.Count} failed");
            }
        }

        return result is not null;
    }

    private void PrintGroups()
    {
        foreach (var group in _failures.OrderBy(static failure => failure.Seed).GroupBy(static failure => failure.Check, StringComparer.Ordinal))
        {
            Console.WriteLine($"== {group.Count()} failed the check \"{group.Key}\"");
            foreach (var failure in group.Take(SeedsShown))
            {
                Console.WriteLine($"   seed {failure.Seed}: {failure.Message}");
            }

            Console.WriteLine($"   repeat it with: {command.Repeating(group.First().Seed)}");
        }
    }
}
