namespace Netcd.Conformance.Scenes.Clients;

/// <summary>What one client has seen in a scene.</summary>
internal sealed record ClientCounts(string Client)
{
    public int Calls { get; init; }

    /// <summary>How many calls it begins in a second.</summary>
    public double Rate { get; init; }

    public int Failed { get; init; }

    /// <summary>The longest time in which none of its writes was acknowledged.</summary>
    public TimeSpan Outage { get; init; }

    /// <summary>The longest time until a call had an answer, including errors.</summary>
    public TimeSpan SlowestAnswer { get; init; }

    /// <summary>Reads that missed an acknowledged write.</summary>
    public int WrongReads { get; init; }

    public int WatchesEnded { get; init; }

    /// <summary>Acknowledged writes that its watch skipped.</summary>
    public int EventsLost { get; init; }

    /// <summary>Acknowledged writes that its watch had not reached at the end.</summary>
    public int EventsOwed { get; init; }

    /// <summary>Acknowledged writes that the cluster lacks at the end.</summary>
    public int WritesLost { get; init; }

    public bool IsLeaseLost { get; init; }

    public bool IsLockLost { get; init; }

    /// <summary>The most frequent errors, with their numbers.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];
}
