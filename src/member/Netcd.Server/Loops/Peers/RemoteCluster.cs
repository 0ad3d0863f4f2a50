using Netcd.State.Machine;

namespace Netcd.Server.Loops.Peers;

/// <summary>A cluster as described by one of its members.</summary>
/// <param name="ClusterId">The cluster id in the answer's X-Etcd-Cluster-Id.</param>
/// <param name="Members">The members in ascending order of ids.</param>
public sealed record RemoteCluster(ulong ClusterId, IReadOnlyList<ClusterMember> Members);
