using Netcd.Base;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Running;
using Netcd.TestKit;

namespace Netcd.Simulation.Cluster;

/// <summary>Draws how fast a process and its disk are.</summary>
internal static class Paces
{
    // Loops and lanes that can fall behind the others.
    private static readonly string[] Names =
    [
        "raft", "log writer", "apply", "housekeeping", "upkeep", "log reader", "store", "watch", "pool", "socket", "long reads",
        "disk calls", "received snapshots", "defragment", "hash", "copy for readers", "free replaced file", "free space", "erase",
    ];

    /// <summary>Uneven, but too fast for any request to time out.</summary>
    public static SimPace Healthy(Prng prng) => new()
    {
        Turn = prng.WildTime(0.005, 0.3),
        Disk = prng.WildTime(0.05, 5),
        Stall = TimeSpan.FromMilliseconds(20),
        StallsIn10000 = prng.Wild(0, 100),
        SlowTurns = SlowTurns(prng, mostMilliseconds: 4),
        DeclinedPercent = prng.Pick([0, 10, 50, 100]),
    };

    public static SimPace Draw(Prng prng, RunSetup setup)
    {
        var pace = Healthy(prng);
        if (setup.Faults.Contains(FaultKind.SlowThreads) && prng.Percent(60))
        {
            pace = pace with { SlowTurns = SlowTurns(prng, mostMilliseconds: 300), Stall = prng.WildTime(20, 2000) };
        }

        return setup.Faults.Contains(FaultKind.SlowDisk) && prng.Percent(50) ? pace with { Disk = prng.WildTime(5, 200) } : pace;
    }

    /// <summary>Makes one loop wait for seconds. Most often it is the applier or the raft loop.</summary>
    public static SimPace Stalled(Prng prng, SimPace pace) => pace with
    {
        // Otherwise another loop may do its work.
        DeclinedPercent = prng.Percent(70) ? 100 : pace.DeclinedPercent,
        SlowTurns = new Dictionary<string, TimeSpan>(pace.SlowTurns, StringComparer.Ordinal)
        {
            [prng.Percent(70) ? prng.Pick(["apply", "apply", "raft", "raft", "log writer"]) : prng.Pick(Names)] = prng.WildTime(100, 2000),
        },
    };

    public static string Describe(SimPace pace) => "usual waits: " + string.Join(", ", pace.SlowTurns
        .Prepend(new("disk", pace.Disk))
        .Prepend(new("processor", pace.Turn))
        .Select(static wait => $"{wait.Key} {wait.Value.TotalMilliseconds:F2} ms"));

    private static Dictionary<string, TimeSpan> SlowTurns(Prng prng, double mostMilliseconds) => Names
        .Where(_ => prng.Percent(20))
        .ToDictionary(name => name, _ => prng.WildTime(mostMilliseconds / 30, mostMilliseconds), StringComparer.Ordinal);
}
