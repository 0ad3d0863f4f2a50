using Netcd.Base;

namespace Netcd.TestKit;

/// <summary>How long the work of a simulated process waits for its turn. By default nothing waits.</summary>
public sealed record SimPace
{
    /// <summary>The usual time until a thread gets the processor.</summary>
    public TimeSpan Turn { get; init; }

    /// <summary>The usual time of a write with its sync.</summary>
    public TimeSpan Disk { get; init; }

    /// <summary>The longest time of a rare, long wait for the processor or the disk.</summary>
    public TimeSpan Stall { get; init; }

    /// <summary>How many of 10,000 waits are long.</summary>
    public int StallsIn10000 { get; init; }

    /// <summary>Other usual times instead of <see cref="Turn"/>, by the name of a loop or a lane.</summary>
    public IReadOnlyDictionary<string, TimeSpan> SlowTurns { get; init; } = new Dictionary<string, TimeSpan>();

    /// <summary>How often a shortcut is declined.</summary>
    public int DeclinedPercent { get; init; }

    internal TimeSpan TurnOf(string name) => SlowTurns.Count > 0 && SlowTurns.TryGetValue(name, out var slow) ? slow : Turn;

    internal TimeSpan Draw(Prng prng, TimeSpan usual) =>
        UpTo(prng, StallsIn10000 > 0 && prng.Next(10_000) < StallsIn10000 ? Stall : usual * 2);

    /// <summary>After a pause, the threads of a process continue in any order.</summary>
    internal TimeSpan Resume(Prng prng) => UpTo(prng, Turn * 2);

    private static TimeSpan UpTo(Prng prng, TimeSpan most) =>
        most > TimeSpan.Zero ? TimeSpan.FromTicks((long)(prng.NextUInt64() % (ulong)most.Ticks)) : TimeSpan.Zero;
}
