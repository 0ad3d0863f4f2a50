using Netcd.Base;

namespace Netcd.State.Machine.Requests;

/// <summary>Determines which requests the oldest members of a cluster can apply.</summary>
public static class RequestSupport
{
    private const string FirstVersion = "3.5.0";

    /// <summary>
    /// Whether requests of this kind may be written to the log. etcd 3.4 crashes when it applies a kind that 3.5 added.
    /// It also sets an empty password for a user whose password comes as a hash. Until the cluster version is
    /// determined, the cluster may have members of 3.4.
    /// </summary>
    /// <param name="kind">The kind of request, with a hashed password if it has one.</param>
    /// <param name="clusterVersion">The version of the cluster; empty until it is determined.</param>
    public static bool IsUnderstood(InternalRequestKind kind, string clusterVersion) =>
        kind is not (InternalRequestKind.AuthStatus or InternalRequestKind.AuthUserAdd
            or InternalRequestKind.AuthUserChangePassword or InternalRequestKind.ClusterVersionSet
            or InternalRequestKind.ClusterMemberAttributesSet or InternalRequestKind.DowngradeInfoSet)
        || !ServerVersion.IsLower(clusterVersion, FirstVersion);
}
