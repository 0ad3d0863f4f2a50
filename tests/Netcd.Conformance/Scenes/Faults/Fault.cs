using Netcd.Conformance.Cluster;
using Netcd.Conformance.Scenes.Staging;
using Netcd.Conformance.Scenes.Verdicts;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>A disturbance of a cluster.</summary>
/// <param name="Name">A description for the table of results.</param>
/// <param name="Layer">What it acts on.</param>
/// <param name="PlayAsync">Begins and ends the disturbance while the clients work.</param>
internal sealed record Fault(string Name, Layer Layer, Func<Act, Task> PlayAsync)
{
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long the cluster may take afterwards. That includes a pause of the kubelet before a restart.</summary>
    public TimeSpan RecoveryLimit { get; init; } = TimeSpan.FromSeconds(45);

    /// <summary>Prepares the cluster before the clients start.</summary>
    public Func<Act, Task> PrepareAsync { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Returns flags for every member.</summary>
    public Func<Stage, string[]> Flags { get; init; } = static _ => [];

    /// <summary>Returns flags that only netcd has.</summary>
    public Func<Stage, string[]> NetcdFlags { get; init; } = static _ => [];

    /// <summary>Returns the members that the clients know.</summary>
    public Func<Stage, IEnumerable<ManagedMember>> Endpoints { get; init; } = static stage => stage.Members;

    /// <summary>The command that runs every member's program.</summary>
    public string[] Runner { get; init; } = [];

    /// <summary>Whether each member has a small file system.</summary>
    public bool NeedsOwnDisks { get; init; }

    /// <summary>Whether it uses <see cref="Stage.SetDisks"/>.</summary>
    public bool NeedsGate { get; init; }

    /// <summary>How many members it adds.</summary>
    public int NewMembers { get; init; }

    /// <summary>Whether all members run Go etcd at first.</summary>
    public bool StartsAsGo { get; init; }

    /// <summary>What netcd gives up so that it serves no wrong data; null for nothing.</summary>
    public Excuse? Price { get; init; }

    public override string ToString() => Name;
}
