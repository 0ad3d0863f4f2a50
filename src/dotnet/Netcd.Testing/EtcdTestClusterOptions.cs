namespace Netcd.Testing;

/// <summary>Options of an <see cref="EtcdTestCluster"/>. The defaults give one member in memory.</summary>
public sealed record EtcdTestClusterOptions
{
    /// <summary>The number of members, from 1 to 7.</summary>
    public int Members { get; init; } = 1;

    /// <summary>Whether each member has a temporary directory, which is deleted with the cluster.</summary>
    public bool OnDisk { get; init; }

    /// <summary>
    /// Whether leases and login tokens age only through <see cref="EtcdTestCluster.AdvanceTimeAsync"/>. Otherwise they
    /// also age in real time.
    /// </summary>
    public bool FreezesTime { get; init; }

    /// <summary>
    /// Flags of <c>etcd</c> for every member, such as <c>--max-txn-ops=16</c>. Flags for names, addresses, directories,
    /// TLS, discovery, log files and tracing are rejected.
    /// </summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>
    /// Receives each log line, after the name of its member. It is called on the members' threads, and its exceptions
    /// are ignored.
    /// </summary>
    public Action<string>? Log { get; init; }
}
