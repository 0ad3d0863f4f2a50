using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Versions;

/// <summary>
/// The rules by which a leader determines the cluster version. Source: etcd's server/etcdserver/version/monitor.go,
/// except that the version is raised only as far as the operator allows (docs/adr/0001).
/// </summary>
internal static class VersionRules
{
    /// <summary>Returns the version that the cluster should get now; null if it already has the right one.</summary>
    /// <param name="present">The cluster's version; null if it has none yet.</param>
    /// <param name="lowestMember">The lowest version of the members' programs; null if one could not be asked.</param>
    /// <param name="downgradeTarget">The target of the current downgrade; null if there is none.</param>
    /// <param name="highest">The highest version to which this member raises the cluster.</param>
    internal static Release? Next(Release? present, Release? lowestMember, Release? downgradeTarget, Release highest)
    {
        if (present is not { } version)
        {
            return lowestMember is { } known ? Release.Min(known, highest) : Release.Lowest;
        }

        if (lowestMember is not { } lowest)
        {
            return null;
        }

        if (downgradeTarget is { } target)
        {
            // Programs of the lower version may then join, or start with this data.
            return target == version.Previous && MayGoBack(version, lowest) ? target : null;
        }

        var next = Release.Min(lowest, highest);
        return next.Major == version.Major && version < next ? next : null;
    }

    /// <summary>
    /// Returns the first version of a cluster that was restored from a backup; null if that has to wait. It must get
    /// into the log, because older programs do not take it from the database.
    /// </summary>
    /// <param name="restored">The backup's version.</param>
    /// <param name="members">The versions of the members' programs; null for one that could not be asked.</param>
    /// <param name="isAwaited">Whether a member has answered that it has no cluster version.</param>
    /// <param name="highest">The highest version to which this member raises the cluster.</param>
    internal static Release? AfterRestore(Release restored, Release?[] members, bool isAwaited, Release highest)
    {
        var lowest = members.Min() ?? restored;
        if (!members.Contains(null))
        {
            return Release.Min(lowest, restored < highest ? highest : restored);
        }

        // A member that has yet to start may run an older program.
        return isAwaited ? Release.Min(lowest, restored) : null;
    }

    /// <summary>Whether all programs have the target version of a downgrade, which is finished then.</summary>
    internal static bool HasReached(Release target, IEnumerable<Release?> members) =>
        members.All(member => member == target);

    // etcd goes back only from the release of its programs. netcd also runs lower versions, and goes back to 3.5.
    private static bool MayGoBack(Release version, Release lowestMember) =>
        lowestMember == version || (lowestMember > version && version > Release.FirstWithoutV2);
}
