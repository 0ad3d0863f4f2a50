using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Cluster;

/// <summary>The size of the database, and its quota.</summary>
internal static class SpaceRules
{
    // Free pages are reused, so they matter only if they are most of a file, and many.
    private const double FreeShareMax = 0.5;
    private const long FreeBytesMax = 64_000_000;
    private const double FreeShareOfQuotaMax = 0.1;

    public static IEnumerable<RuleResult> NoSpaceAlarm(ClusterView cluster)
    {
        if (HasNoSpace(cluster))
        {
            yield return new Finding(
                "no-space", Severity.Critical, "The database is full: the NOSPACE alarm is raised.")
            {
                Evidence = [.. cluster.Answering.Select(Sizes)],
                Consequence = "The cluster refuses writes. Reads and deletes still work.",
                Next =
                [
                    new("Remove old revisions.", cluster.Etcdctl($"compact {cluster.Answering[0].Status.Revision}")),
                    new("Shrink the files.", cluster.Etcdctl("defrag --cluster")),
                    new("Allow writes again.", cluster.Etcdctl("alarm disarm")),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Fragmentation(ClusterView cluster)
    {
        var members = cluster.Answering.Where(IsFragmented).OrderBy(static one => one.Status.IsLeader).ToList();
        if (members.Count == 0 || HasNoSpace(cluster))
        {
            yield break;
        }

        yield return new Finding(
            "fragmentation", Severity.Warning, $"The database of {Phrases.List(members)} is mostly free pages.")
        {
            Evidence = [.. members.Select(Sizes)],
            Consequence = "Free pages count against the quota, and make backups and snapshots larger.",
            Next =
            [
                .. members.Select(member => new Remedy(
                    $"Defragment {member}. It may pause meanwhile.",
                    cluster.Commands.Etcdctl("defrag --command-timeout=10m", member.Seen.Endpoint))),
            ],
        };
    }

    private static bool HasNoSpace(ClusterView cluster) =>
        cluster.Answering.Any(static one => one.Status.Alarms.Any(static alarm => alarm.Kind == RaisedAlarm.NoSpace));

    private static bool IsFragmented(AnsweringMember member)
    {
        var free = member.Status.SizeBytes - member.Status.InUseBytes;
        return member.Status.InUseBytes > 0 && free > member.Status.SizeBytes * FreeShareMax
            && (free >= FreeBytesMax || (member.QuotaBytes > 0 && free >= member.QuotaBytes * FreeShareOfQuotaMax));
    }

    private static string Sizes(AnsweringMember member) =>
        $"The file of {member} has {Phrases.Bytes(member.Status.SizeBytes)}, of which "
        + $"{Phrases.Bytes(member.Status.InUseBytes)} are in use."
        + (member.QuotaBytes > 0 ? $" The quota is {Phrases.Bytes(member.QuotaBytes)}." : "");
}
