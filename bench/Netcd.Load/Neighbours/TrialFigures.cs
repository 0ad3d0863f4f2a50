namespace Netcd.Load.Neighbours;

/// <summary>What one program did in one row at one size.</summary>
internal sealed record TrialFigures
{
    public BystanderReport Seen { get; init; } = BystanderReport.Empty;

    /// <summary>The second client's longest wait in any round, if there were several.</summary>
    public double? WorstWaitMilliseconds { get; init; }

    /// <summary>The server's CPU time, without the second client's share.</summary>
    public double CpuMilliseconds { get; init; }

    /// <summary>Anonymous memory afterwards, less that before.</summary>
    public long LeftBytes { get; init; }

    public MemoryFate Memory { get; init; }

    /// <summary>The limit of time or memory that cut the trial short. Its figures are then lower bounds.</summary>
    public string? Exceeded { get; init; }

    /// <summary>An outcome that the row does not expect.</summary>
    public string? Error { get; init; }

    /// <summary>Sums up rounds: the median of each figure, and every failure.</summary>
    public static TrialFigures Of(IReadOnlyList<TrialFigures> rounds)
    {
        var seen = rounds.Aggregate(BystanderReport.Empty, (sum, round) => sum.Add(round.Seen));
        var (wait, memory) = (Median(round => round.Seen.WaitMilliseconds).Seen, Median(round => (int)round.Memory));
        return new TrialFigures
        {
            Seen = wait with { IsLeaseLost = seen.IsLeaseLost, Error = seen.Error },
            WorstWaitMilliseconds = rounds.Count > 1 ? rounds.Max(round => round.Seen.WaitMilliseconds) : null,
            CpuMilliseconds = Median(round => round.CpuMilliseconds).CpuMilliseconds,
            LeftBytes = memory.LeftBytes, Memory = memory.Memory,
            Exceeded = rounds.Select(round => round.Exceeded).Max(), Error = rounds.Select(round => round.Error).Max(),
        };

        TrialFigures Median(Func<TrialFigures, double> figure) => rounds.OrderBy(figure).ElementAt(rounds.Count / 2);
    }
}
