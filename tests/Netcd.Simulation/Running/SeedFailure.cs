namespace Netcd.Simulation.Running;

/// <summary>A failed seed, with the first line of its message.</summary>
internal sealed record SeedFailure(ulong Seed, string Check, string Message)
{
    public override string ToString() => $"seed {Seed}: {Check}: {Message}";
}
