namespace Netcd.Live.Reclaiming;

/// <summary>Chooses the steps that gain space. It does no I/O.</summary>
public static class ReclaimPlanner
{
    // Smaller gains are not worth the history, or a member's pause.
    private const double OldShareMin = 0.01;
    private const double FreeShareMin = 0.1;
    private const long GainBytesMin = 1_000_000;

    // Pages of a defragmented file are at least half full.
    private const int PackedFactorMax = 2;

    public static ReclaimPlan Plan(ClusterSpace cluster, StoreContents? contents, ReclaimOptions options)
    {
        cluster = contents is null ? cluster : WithUncommitted(cluster, contents);
        var plan = new ReclaimPlan(cluster, contents) { Obstacle = cluster.Refusal };
        var voters = cluster.Voters;
        if (contents is null || voters.MaxBy(static one => one.FileBytes) is not { } largest)
        {
            return plan;
        }

        plan = plan with { Cause = CauseOf(largest, contents) };
        if (cluster.Refusal is not null)
        {
            return plan;
        }

        // Until keys are deleted, the history would be lost for nothing.
        if (!options.Erases && cluster.HasAlarm
            && voters.Any(one => one.IsFull && one.IsFilledBy(contents.StoredLiveBytes)))
        {
            return plan with { Obstacle = ReclaimObstacles.OfVoters(cluster, contents, keepsHistory: false) };
        }

        var oldest = Math.Max(contents.CompactRevision, 1);
        var hasHistory = cluster.Revision > oldest
            && (options.Erases || !(contents.StoredOldBytes <= largest.InUseBytes * OldShareMin));
        var revision = cluster.Revision - options.KeptRevisions;
        var compacts = hasHistory && !options.OnlyDefragments && revision > oldest;

        // An erasure defragments too. But a member that it has finished could get the free pages of a later one.
        var defragments = voters.Where(one => compacts || options.Erases || Gains(one, contents, cluster.HasAlarm))
            .ToList();
        if (defragments.Count > 0 && ReclaimObstacles.OfPause(cluster) is { } danger)
        {
            return plan with { Obstacle = danger };
        }

        var keepsHistory = hasHistory && (options.OnlyDefragments || options.KeptRevisions > 0);
        var obstacle = (defragments.Count == 0 ? ReclaimObstacles.OfVoters(cluster, contents, keepsHistory) : null)
            ?? ReclaimObstacles.OfOthers(cluster);
        return plan with
        {
            CompactAt = compacts ? revision : 0,
            KeepsHistory = keepsHistory,
            Defragments = defragments,
            Erases = options.Erases ? [.. cluster.Members.Where(static one => one.Failure is null)] : [],
            Disarms = cluster.HasAlarm && obstacle is null,
            Obstacle = obstacle,
        };
    }

    // netcd commits lazily. Its quota counts the writes that are only in memory and in the log, but its status does
    // not. No voter needs less than the keys and values that were read.
    private static ClusterSpace WithUncommitted(ClusterSpace cluster, StoreContents contents)
    {
        var read = contents.LiveBytes + (contents.OldBytes ?? 0);
        return cluster with
        {
            Members =
            [
                .. cluster.Members.Select(one =>
                    one.IsHealthyVoter && one.FileBytes < read
                        ? one with { FileBytes = read, InUseBytes = read }
                        : one),
            ],
        };
    }

    // The free pages are only part of the gain. Pages that a compaction has half emptied count as in use, and Go etcd
    // counts pages as free only some commits later.
    private static bool Gains(MemberSpace member, StoreContents contents, bool hasAlarm)
    {
        var packed = (contents.StoredLiveBytes + contents.StoredOldBytes) * PackedFactorMax;
        var gain = Math.Max(member.FreeBytes, member.FileBytes - packed ?? 0);
        return (hasAlarm && member.IsFull) || gain >= Math.Max(GainBytesMin, member.FileBytes * FreeShareMin);
    }

    private static SpaceCause CauseOf(MemberSpace member, StoreContents contents)
    {
        var (live, free) = (contents.StoredLiveBytes, member.FreeBytes);
        var rest = Math.Max(0, member.FileBytes - free - live);
        var old = contents.StoredOldBytes ?? rest;

        // After a partial scan, the rest may be live keys or old revisions.
        return free >= Math.Max(live + (contents.HasAllKeys ? 0 : rest), old) ? SpaceCause.FreePages
            : live >= old ? SpaceCause.LiveKeys
            : contents.HasAllKeys ? SpaceCause.OldRevisions
            : SpaceCause.Unknown;
    }
}
