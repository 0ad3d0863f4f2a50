using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Live.Reclaiming;

/// <summary>Decides whether a member may be paused, and whether the files have room.</summary>
internal static class ReclaimObstacles
{
    public static ReclaimObstacle Corrupt { get; } = new(
        ReclaimObstacleKind.Corrupt,
        "The CORRUPT alarm is raised: the members' data differ. A compaction would remove the history that shows "
        + "which member is damaged.");

    /// <summary>One healthy voter proves a quorum, because it has served a linearizable read.</summary>
    public static ReclaimObstacle OfTooFewVoters(ClusterSpace cluster) => cluster.Voters.Count == 0
        ? new(
            ReclaimObstacleKind.NoQuorum,
            $"The cluster has no quorum, which needs {Phrases.Count(cluster.Quorum, "healthy voter")}. "
            + Failures(cluster.Members))
        : new(
            ReclaimObstacleKind.Unreachable,
            $"The cluster has a quorum, but too few members answer this command. {Failures(cluster.Members)}");

    /// <summary>A cluster of one or two members pauses in any case, so only a failed voter is a reason.</summary>
    public static ReclaimObstacle? OfPause(ClusterSpace cluster) =>
        cluster.Voters.Count <= cluster.Quorum
        && cluster.Members.Where(static one => one is { IsLearner: false, Failure: not null }).ToList() is [_, ..] down
            ? new(
                ReclaimObstacleKind.MemberDown,
                $"{Failures(down)} A member pauses while it is defragmented, so the cluster would lose its quorum.")
            {
                Members = down,
            }
            : null;

    /// <summary>Returns why the files of the healthy voters are full; null if they have room.</summary>
    public static ReclaimObstacle? OfVoters(ClusterSpace cluster, StoreContents contents, bool keepsHistory)
    {
        if (cluster.Voters.Where(static one => one.IsFull).ToList() is not [var first, ..] full)
        {
            return null;
        }

        var sizes = $"The file of {first} has {Phrases.Bytes(first.FileBytes)}, and must be below "
            + $"{Phrases.Percent(MemberSpace.QuotaShareMax)} of its quota of {Phrases.Bytes(first.QuotaBytes)}.";
        return keepsHistory && !first.IsFilledBy(contents.StoredLiveBytes)
            ? new(ReclaimObstacleKind.KeptHistory, $"The store is too full with the history that is kept. {sizes}")
            {
                Members = full,
            }
            : new(ReclaimObstacleKind.LiveKeys, $"Live keys fill the store. {sizes}") { Members = full };
    }

    /// <summary>Returns why the alarm could return, apart from the files that can be defragmented.</summary>
    public static ReclaimObstacle? OfOthers(ClusterSpace cluster)
    {
        // A member that has never started has no file.
        if (cluster.Members.Where(static one => one is { Failure: not null, Name.Length: > 0 }).ToList()
            is [_, ..] down)
        {
            return new(
                ReclaimObstacleKind.MemberDown,
                $"{Failures(down)} The file of such a member does not shrink"
                + (cluster.HasAlarm ? ", and would raise the alarm again." : "."))
            {
                Members = down,
            };
        }

        if (cluster.Members.Where(static one => one is { IsLearner: true, IsFull: true }).ToList() is [_, ..] full)
        {
            return new(
                ReclaimObstacleKind.FullLearner,
                $"{Phrases.Subject(full, "is a learner with a full file", "are learners with full files")}. A running "
                + "learner cannot be defragmented, and raises the alarm as any member does.")
            {
                Members = full,
            };
        }

        return cluster.HasAlarm
            && cluster.Members.Where(static one => one is { Failure: null, QuotaBytes: 0 }).ToList() is [_, ..] unknown
                ? new(
                    ReclaimObstacleKind.UnknownQuota,
                    $"The quota of {Phrases.List(unknown)} is unknown: neither the status nor /metrics has it.")
                {
                    Members = unknown,
                }
                : null;
    }

    public static string Failures(IEnumerable<MemberSpace> members) => string.Join(
        ' ',
        members.Where(static one => one.Failure is not null).Select(static one => one.Endpoint.Length == 0
            ? $"{one} is not healthy: {one.Failure}."
            : $"{one} fails at {EndpointText.WithoutCredentials(one.Endpoint)}: {one.Failure}."));
}
