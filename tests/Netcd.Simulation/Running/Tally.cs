namespace Netcd.Simulation.Running;

/// <summary>Counts what runs have done, by name.</summary>
internal sealed class Tally
{
    /// <summary>Answers, and responses on streams, that were compared with the model.</summary>
    public const string Operations = "checked operations";

    /// <summary>Starts of a member on the disk that a crash has left.</summary>
    public const string CrashStates = "crash states";

    public const string Seeds = "seeds";
    public const string Failures = "failures";
    public const string Events = "events";
    public const string SimulatedMilliseconds = "simulated ms";
    public const string ProcessorMicroseconds = "processor us";

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, long>> All => _counts.OrderBy(static count => count.Key, StringComparer.Ordinal);

    public long this[string name] => _counts.GetValueOrDefault(name);

    public void Add(string name, long count = 1) => _counts[name] = this[name] + count;

    public void Add(Tally other)
    {
        foreach (var (name, count) in other._counts)
        {
            Add(name, count);
        }
    }
}
