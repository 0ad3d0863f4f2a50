using Netcd.Server.Peers;

namespace Netcd.Server.Versions;

/// <summary>The member as seen by the version monitor. Thread safe.</summary>
internal interface IVersionHost : ILeaderHost
{
    /// <summary>The cluster version; empty until it is determined.</summary>
    string ClusterVersion { get; }

    /// <summary>The target of the current downgrade; empty if there is none.</summary>
    string DowngradeTarget { get; }

    /// <summary>Waits until this member has applied everything that is committed now.</summary>
    Task<Refusal> ReadIndexAsync();

    /// <summary>Sets the cluster version through the log.</summary>
    Task<Refusal> ProposeClusterVersionAsync(string version);

    /// <summary>Ends the current downgrade through the log.</summary>
    Task<Refusal> ProposeDowngradeEndAsync();
}
