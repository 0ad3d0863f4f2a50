using Netcd.Base;

namespace Netcd.Simulation.Checks;

/// <summary>Checks the inside of members.</summary>
internal sealed class MemberChecks(World world, Prng prng)
{
    public void Start() => world.Trace.Note($"checks start with {prng.NextUInt64()}");

    public Task FinishAsync() => new Convergence(world).WaitAsync();
}
