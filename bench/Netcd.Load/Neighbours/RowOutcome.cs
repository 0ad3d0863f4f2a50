namespace Netcd.Load.Neighbours;

/// <summary>What one program did in one row, at a tenth of the maximum and at the maximum.</summary>
internal sealed record RowOutcome(TrialFigures Tenth, TrialFigures Full)
{
    private const double WaitMillisecondsMax = 100;
    private const double CpuGrowthMax = 15;

    // The second client's share is an estimate, so smaller times say nothing about growth.
    private const double CpuNoiseMilliseconds = 30;

    private BystanderReport Seen => Tenth.Seen.Add(Full.Seen);

    private string? Exceeded => Tenth.Exceeded ?? Full.Exceeded;

    private string? Error => Tenth.Error ?? Full.Error;

    public string WaitCell => $"{Seen.WaitMilliseconds:f0} {Seen.Operation}"
        + (Full.WorstWaitMilliseconds is { } worst ? $" (worst round {worst:f0})" : "")
        + (Seen.IsLeaseLost ? ", lease lost" : "") + (Seen.Error is null ? "" : ", calls failed");

    public string CpuCell =>
        $"{Tenth.CpuMilliseconds:f0} / {Full.CpuMilliseconds:f0}" + (Exceeded is null ? "" : $", stopped: {Exceeded}")
        + (Error is null ? "" : $", error: {Error}");

    public string MemoryCell => (Exceeded ?? Error) is not null ? "-"
        : $"{Full.LeftBytes / (1 << 20)}"
            + (Full.Memory == MemoryFate.Unjudged ? "" : $" {Full.Memory.ToString().ToLowerInvariant()}");

    /// <summary>Returns why the row fails for netcd; nothing if it passes.</summary>
    public IEnumerable<string> Failures(RowOutcome? go)
    {
        var growth = Full.CpuMilliseconds / Math.Max(Tenth.CpuMilliseconds, CpuNoiseMilliseconds);
        var waitMax = Math.Max(WaitMillisecondsMax, go?.Seen.WaitMilliseconds ?? 0);
        (bool Fails, string Reason)[] rules =
        [
            (Error is not null, $"error: {Error}"),
            (Exceeded is not null, $"{Exceeded}"),
            (Seen.IsLeaseLost, "lease lost"),
            (Seen.Error is not null, $"second client's {Seen.Error}"),
            (Seen.WaitMilliseconds > waitMax, "wait"),
            (growth > CpuGrowthMax, $"{growth:f0} times the CPU"),
            (Full.Memory == MemoryFate.Grows, "memory"),
        ];
        return rules.Where(rule => rule.Fails).Select(rule => rule.Reason);
    }
}
