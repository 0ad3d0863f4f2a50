using Netcd.Load.Echo;

namespace Netcd.Load.Comparison;

/// <summary>One row of the table: how to prepare a fresh server, and what to measure afterwards.</summary>
/// <param name="Name">Title of the row.</param>
/// <param name="Prepare">Workloads to run before the measurement, with their options.</param>
/// <param name="Workload">The workload to measure; <c>restart</c> and <c>memory</c> measure the server after the
/// preparation.</param>
/// <param name="Options">The workload's options.</param>
internal sealed record Scenario(
    string Name, IReadOnlyList<(string Workload, string[] Options)> Prepare, string Workload, params string[] Options)
{
    /// <summary>Whether the row uses mutual TLS even without <c>--tls</c>.</summary>
    public bool NeedsTls { get; init; }

    /// <summary>The only member that gets the load, if any. Such a row has at least three members.</summary>
    public MemberRole? Target { get; init; }

    /// <summary>Whether the servers get <see cref="KubeadmFlags"/>.</summary>
    public bool HasKubeadmFlags { get; init; }

    /// <summary>What the bare server does in place of this row; null if the row has no lower bound.</summary>
    public EchoKind? Bare { get; init; }
}
