namespace Netcd.Conformance.Recovery;

/// <summary>A disturbance of a cluster with three members.</summary>
/// <param name="Name">A description for the table of results.</param>
/// <param name="BeginAsync">Starts the disturbance while clients write.</param>
/// <param name="EndAsync">Ends the disturbance, or starts the member that has to catch up.</param>
internal sealed record Fault(
    string Name, Func<DisturbedCluster, Task> BeginAsync, Func<DisturbedCluster, Task> EndAsync)
{
    /// <summary>The time between start and end.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Prepares the cluster before the measurement starts.</summary>
    public Func<DisturbedCluster, Task> PrepareAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>The flags of every member.</summary>
    public string[] Flags { get; init; } = [];

    /// <summary>The command that runs every member's program.</summary>
    public string[] Runner { get; init; } = [];

    /// <summary>The size of each member's own disk; 0 for none.</summary>
    public int DiskMegabytes { get; init; }

    /// <summary>Whether the members run behind <see cref="DisturbedCluster.Gate"/>.</summary>
    public bool StallsDisks { get; init; }

    public override string ToString() => Name;
}
