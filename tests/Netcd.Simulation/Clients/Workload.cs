using Netcd.Base;

namespace Netcd.Simulation.Clients;

/// <summary>The clients of one run, and the checks of their answers.</summary>
internal sealed class Workload(World world, Prng prng)
{
    /// <summary>Starts the clients. The members are still starting.</summary>
    public void Start() => world.Trace.Note($"clients start with {prng.NextUInt64()}");

    /// <summary>The faults have ended: clients begin nothing new, so that the cluster can converge.</summary>
    public void WindDown() => world.Trace.Note($"clients wind down");

    /// <summary>The cluster has converged: last requests and checks. Afterwards no call or stream is open.</summary>
    public Task FinishAsync() => Task.CompletedTask;

    /// <summary>Says what <see cref="FinishAsync"/> still waits for.</summary>
    public string DescribeUnfinished() => "nothing";
}
