using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Jobs.Versions;

/// <summary>The member as seen by the version monitor. Thread safe.</summary>
internal interface IVersionHost : ILeaderHost
{
    /// <summary>The cluster version; empty until it is determined.</summary>
    string ClusterVersion { get; }

    /// <inheritdoc cref="IClusterView.IsVersionRestored"/>
    bool IsVersionRestored { get; }

    /// <summary>The target of the current downgrade; empty if there is none.</summary>
    string DowngradeTarget { get; }

    /// <summary>Waits until this member has applied everything that is committed now.</summary>
    Task<Refusal> ReadIndexAsync();

    /// <summary>Sets the cluster version through the log.</summary>
    /// <param name="version">The new version.</param>
    /// <param name="hasEtcd34">Whether a member has answered that it runs etcd 3.4.</param>
    Task<Refusal> ProposeClusterVersionAsync(string version, bool hasEtcd34);

    /// <summary>Ends the current downgrade through the log.</summary>
    Task<Refusal> ProposeDowngradeEndAsync();
}
