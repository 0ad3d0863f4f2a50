using System.Text.Json;

namespace Netcd.Simulation.Running;

/// <summary>What a range of seeds has given. The hash is the sum of their hashes, so it does not depend on the order.</summary>
internal sealed record BatchResult(
    ulong First, ulong Last, string Origin, ulong Hash, Dictionary<string, long> Counts, List<SeedFailure> Failures)
{
    public static BatchResult Parse(string line) =>
        JsonSerializer.Deserialize<BatchResult>(line) ?? throw new JsonException("no result");

    /// <summary>Prints the counts if they are wanted, and the last line. Returns false if a rare state was missed.</summary>
    public static bool PrintEnd(Tally tally, ulong hash, SimCommand command)
    {
        // With a fixed number of members, some cannot occur.
        var missed = command.Request.Members is null ? RareStates.Missed(tally) : [];
        missed.ForEach(static name => Console.WriteLine($"no seed has reached this state: {name}"));
        foreach (var (name, count) in command.ShowsCounts ? tally.All : [])
        {
            Console.WriteLine($"{count,14} {name}");
        }

        var (simulated, processor) = (tally[Tally.SimulatedMilliseconds] / 1e3, tally[Tally.ProcessorMicroseconds] / 1e6);
        Console.WriteLine(
            $"{tally[Tally.Seeds]} seeds, {tally[Tally.Failures]} failed, {tally[Tally.Operations]} checked operations, "
            + $"{tally[Tally.CrashStates]} crash states, {tally[Tally.Events]} events, {simulated:F0} s simulated in {processor:F1} s "
            + $"({simulated / processor:F0} times real time), trace {hash:x16}");
        return missed.Count == 0;
    }

    public string ToLine() => JsonSerializer.Serialize(this);
}
