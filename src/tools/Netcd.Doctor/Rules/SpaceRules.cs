using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>The size of the database, and its quota.</summary>
internal static class SpaceRules
{
    // Free pages are reused, so they matter only if they are most of a file, and many.
    public const double FreeShareMax = 0.5;
    public const long FreeBytesMax = 64_000_000;
    private const double FreeShareOfQuotaMax = 0.1;

    private const double CriticalShare = 0.95;
    private const double WarningShare = 0.8;

    // A burst of writes says little about the future, so the forecast alone counts only for a store that is filling up.
    private const double ForecastShare = 0.5;
    private const double ForecastSeconds = 3600;

    private const double Hour = 3600;
    private const long OldRevisionsMin = 1000;
    private const long OldRevisionsMany = 10_000;
    private const double HistoryShareOfQuotaMax = 0.25;

    public static IEnumerable<RuleResult> Quota(ClusterView cluster)
    {
        var hasAlarm = HasNoSpace(cluster);

        // A member that does not tell its quota usually has that of the others.
        var usual = cluster.Answering.Select(static one => one.QuotaBytes).FirstOrDefault(static bytes => bytes != 0);
        double Share(AnsweringMember one) => (one.QuotaBytes == 0 ? usual : one.QuotaBytes) is > 0 and var quota
            ? (double)one.Status.SizeBytes / quota
            : 0;
        var fullest = cluster.Answering.MaxBy(Share);
        if (fullest is null || !(hasAlarm || Share(fullest) >= WarningShare
            || (Share(fullest) >= ForecastShare && SecondsLeft(fullest) < ForecastSeconds)))
        {
            yield break;
        }

        string[] forecast = hasAlarm ? [] : [Forecast(fullest)];
        var filling = IsFragmented(fullest) ? ", mostly with free pages" : "";
        yield return new Finding(
            hasAlarm ? "no-space" : "quota",
            hasAlarm || Share(fullest) >= CriticalShare ? Severity.Critical : Severity.Warning,
            hasAlarm
                ? "The NOSPACE alarm is raised: the database has reached its quota."
                : $"The database has filled {Phrases.Percent(Share(fullest))} of its quota{filling}.")
        {
            Evidence = [.. cluster.Answering.Select(Sizes), .. Filling(cluster, fullest), .. forecast],
            Consequence = hasAlarm
                ? "The cluster refuses writes. Reads and deletes still work."
                : "At the quota, the cluster refuses writes until an operator frees space.",
            Next = [Reclaim(cluster)],
        };
    }

    public static IEnumerable<RuleResult> NoCompaction(ClusterView cluster)
    {
        if (cluster.Answering.Where(static one => one.Metric(MetricNames.CompactRevision) is not null)
            .MaxBy(one => Uncompacted(cluster, one)) is not { } member)
        {
            yield break;
        }

        var compacted = Math.Max(0, member.Metric(MetricNames.CompactRevision) ?? 0);
        var keys = member.Metric(MetricNames.Keys) ?? 0;
        var old = member.Status.Revision - compacted - keys;
        var idle = Uncompacted(cluster, member);

        // A young cluster, or one with a long --auto-compaction-retention, may have its first compaction ahead.
        var isOverdue = old >= OldRevisionsMany && idle >= (compacted > 0 ? 25 * Hour : 2 * Hour);
        var isLarge = member.QuotaBytes > 0 && member.Status.InUseBytes >= member.QuotaBytes * HistoryShareOfQuotaMax
            && (compacted == 0 || idle >= Hour);
        if (old >= Math.Max(OldRevisionsMin, keys)
            && (isOverdue || isLarge || (compacted == 0 && old >= OldRevisionsMany)))
        {
            yield return new Finding(
                "no-compaction",
                isOverdue || isLarge ? Severity.Warning : Severity.Note,
                compacted > 0
                    ? $"The history has not been compacted for at least {Phrases.Duration(idle)}."
                    : "The history has never been compacted.")
            {
                Evidence =
                [
                    $"The store has {Phrases.Count(keys, "key")}, but keeps "
                    + $"{Phrases.Count(member.Status.Revision - compacted, "revision")}.",
                    Sizes(member),
                ],
                Consequence =
                    "Every write makes the database and the members' memory larger, until the quota stops it.",
                Next =
                [
                    new(
                        "Start the members with --auto-compaction-retention=1h. Under Kubernetes, check "
                        + "--etcd-compaction-interval of kube-apiserver instead."),
                    Reclaim(cluster),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Fragmentation(ClusterView cluster)
    {
        var members = cluster.Answering.Where(IsFragmented).ToList();
        if (members.Count > 0 && !HasNoSpace(cluster))
        {
            yield return new Finding(
                "fragmentation", Severity.Warning, $"The database of {Phrases.List(members)} is mostly free pages.")
            {
                Evidence = [.. members.Select(Sizes)],
                Consequence = "Free pages count against the quota, and make backups and snapshots larger.",
                Next = [new("Defragment one member at a time. It shows its plan first.", cluster.Etcdctl(
                    "reclaim --defrag-only"))],
            };
        }
    }

    // Counts are all that is known without reading the store, so nothing is said unless they are far apart.
    private static string[] Filling(ClusterView cluster, AnsweringMember fullest)
    {
        if (IsFragmented(fullest)
            || cluster.Answering.FirstOrDefault(static one => one.Pages.Count > 0) is not { } member
            || member.Metric(MetricNames.Keys) is not { } keys
            || member.Metric(MetricNames.CompactRevision) is not { } compacted)
        {
            return [];
        }

        var revisions = member.Status.Revision - Math.Max(0, compacted);
        var counts = $"It keeps {Phrases.Count(revisions, "revision")} for {Phrases.Count(keys, "key")}";
        return revisions > 2 * keys
            ? [$"{counts}, so old revisions probably fill it.{(compacted > 0 ? "" : " It was never compacted.")}"]
            : revisions - (compacted > 0 ? 0 : keys) < keys / 10
                ? [$"{counts}, so the live keys probably fill it, and the quota is too small for them."]
                : [];
    }

    private static Remedy Reclaim(ClusterView cluster) =>
        new("See what fills the store, and free space. It shows its plan first.", cluster.Etcdctl("reclaim"));

    private static bool HasNoSpace(ClusterView cluster) =>
        cluster.Answering.Any(static one => one.Status.Alarms.Any(static alarm => alarm.Kind == RaisedAlarm.NoSpace));

    // A member knows only the compactions since its start.
    private static double Uncompacted(ClusterView cluster, AnsweringMember member) =>
        member.SecondsSince(MetricNames.LastCompaction, cluster.Observations.Time)
        ?? member.SecondsSince(MetricNames.ProcessStart, cluster.Observations.Time) ?? 0;

    // Commits move a few pages between used and free, also when nothing is written.
    private static double BytesPerSecond(AnsweringMember member) =>
        member.Status.At - member.FirstStatus.At is > 0 and var seconds
        && member.Status.Revision > member.FirstStatus.Revision
            ? (member.Status.InUseBytes - member.FirstStatus.InUseBytes) / seconds
            : 0;

    // The free pages are used up before the file grows.
    private static double SecondsLeft(AnsweringMember member) => BytesPerSecond(member) is > 0 and var rate
        && member.QuotaBytes > 0
        ? Math.Max(0, member.QuotaBytes - member.Status.InUseBytes) / rate
        : double.PositiveInfinity;

    private static string Forecast(AnsweringMember member) => double.IsFinite(SecondsLeft(member))
        ? $"During the check it grew by {Phrases.Bytes(BytesPerSecond(member))} a second. At that rate, and without a "
            + $"compaction, it is full in {Phrases.Duration(SecondsLeft(member))}."
        : "It did not grow during the check.";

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
