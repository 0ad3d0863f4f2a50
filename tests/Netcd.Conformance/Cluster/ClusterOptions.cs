using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Cluster;

/// <summary>The configuration of a cluster.</summary>
/// <param name="Kinds">The program of each member.</param>
internal sealed record ClusterOptions(params ServerKind[] Kinds)
{
    /// <summary>With this flag, a busy machine causes no election that the test has not planned.</summary>
    public const string SteadyLeader = "--election-timeout=5000";

    /// <summary>
    /// Whether to use mutual TLS for clients and peers, as kubeadm configures it, instead of plaintext.
    /// </summary>
    public bool Tls { get; init; }

    /// <summary>Additional flags for every member.</summary>
    public string[] Flags { get; init; } = [];

    /// <summary>Returns additional flags for a member by its number.</summary>
    public Func<int, string[]>? FlagsOf { get; init; }

    /// <summary>How many of the last members the test starts itself, later.</summary>
    public int LateMembers { get; init; }

    /// <summary>The network of the members, whose faults may fail any call; null for the loopback interface.</summary>
    public IClusterNetwork? Network { get; init; }

    /// <summary>A command to put in front of every member's program. It must replace itself with the program.</summary>
    public string[] Runner { get; init; } = [];

    /// <summary>
    /// Returns the data directory of a member by its number; null to use the cluster's own directory.
    /// </summary>
    public Func<int, string?>? DataDirectoryOf { get; init; }

    /// <summary>Creates the configuration for members of one program.</summary>
    public static ClusterOptions Of(ServerKind kind, int size) => new(Enumerable.Repeat(kind, size).ToArray());
}
