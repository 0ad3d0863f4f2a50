using Netcd.Base;

namespace Netcd.State.Machine.Versions;

/// <summary>Decides whether this program can run on data, by the versions in it.</summary>
public static class DataVersions
{
    /// <summary>Tells the operator of a newer cluster how to move it to this program.</summary>
    public const string WayIn =
        $"netcd runs cluster versions up to {ServerVersion.Api}. While the members still run etcd, lower the version "
        + $"one release at a time with 'etcdctl downgrade enable', and wait until /version shows {ServerVersion.Api}";

    /// <summary>
    /// Returns the cluster version that a restored backup keeps, as it does in etcd since 3.6; null if it has none. A
    /// backup of a later release gets the version to which <c>etcdutl migrate</c> has lowered it.
    /// </summary>
    internal static Release? OfBackup(string clusterVersion, string? storageVersion) =>
        !Release.TryParse(clusterVersion, out var cluster) ? null
        : !(cluster > Release.Own) ? cluster
        : Release.TryParse(storageVersion ?? string.Empty, out var storage) ? storage
        : StoredVersion.First.Previous;

    /// <exception cref="MemberStartException">A later release of etcd wrote the data.</exception>
    public static void Check(string clusterVersion, string? storageVersion)
    {
        if (ServerVersion.IsNewerThanOurs(clusterVersion))
        {
            throw new MemberStartException(
                "invalid downgrade; server version is lower than determined cluster version: "
                + $"{ServerVersion.Text} below {clusterVersion}. {WayIn}");
        }

        if (storageVersion is not null && ServerVersion.IsNewerThanOurs(storageVersion))
        {
            throw new MemberStartException(
                $"cannot detect storage schema version: version \"{storageVersion}\" is not supported. {WayIn}");
        }
    }
}
