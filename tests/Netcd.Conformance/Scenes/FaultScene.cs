using Netcd.Base;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Faults;
using Netcd.Conformance.Scenes.Supervisors;

namespace Netcd.Conformance.Scenes;

/// <summary>A bad day: one fault or two, in a cluster under a supervisor. Both programs get the same.</summary>
internal sealed record FaultScene(params Fault[] Faults)
{
    /// <summary>Chooses which member leads, and which ones the faults hit.</summary>
    public ulong Seed { get; init; } = 1;

    public int Size { get; init; } = 3;

    /// <summary>Whether a minority runs Go etcd. With an even seed, that includes the leader.</summary>
    public bool IsMixed { get; init; }

    public Supervisor Supervisor { get; init; } = Supervisor.Kubelet;

    /// <summary>The time between the beginnings of two faults.</summary>
    public TimeSpan Offset { get; init; }

    /// <summary>Whether the clients also connect through HAProxy and through the gRPC proxy.</summary>
    public bool HasAllRoutes { get; init; }

    /// <summary>A text in netcd's log that proves that the scene has caused the reaction that it is for; null for none.</summary>
    public string? Reaction { get; init; }

    public string Name => string.Join(", ", new[]
    {
        Faults.Length == 1 ? Faults[0].Name : $"pair {Seed}: {Faults[0]} + {Faults[1]} after {Offset.TotalSeconds} s",
        Size switch { 1 => "lone member", 3 => null, _ => $"{Size} members" },
        IsMixed ? "mixed" : null,
        Supervisor == Supervisor.Kubelet ? null : $"{Supervisor}",
    }.OfType<string>());

    /// <summary>Returns the indexes of the members in the order of their roles.</summary>
    public int[] DrawRoles()
    {
        var prng = new Prng(Seed);
        return [.. Enumerable.Range(0, Size).OrderBy(_ => prng.NextUInt64())];
    }

    /// <summary>Returns the members' programs in a cluster called go, netcd or mixed.</summary>
    public ServerKind[] KindsOf(string cluster) => [.. Enumerable.Range(0, Size).Select(index =>
        cluster == "go" ? (Faults.Any(static fault => fault.StartsAsGo) ? ServerKind.Go : OptionalReleases.NewestGo)
        : (IsMixed || cluster == "mixed") && Array.IndexOf(DrawRoles(), index) is var role && (role == 4 || role == (Seed % 2 == 0 ? 0 : 2)) ? ServerKind.Go
        : ServerKind.Netcd)];

    public override string ToString() => Name;
}
