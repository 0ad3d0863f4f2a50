using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Damage that members have found in their own files.</summary>
internal static class DamageRules
{
    private const string Rule = "damaged-member";
    private const double RecentRepairSeconds = 7 * 24 * 3600;

    public static bool IsQuarantined(MemberView member) =>
        member.Page?.Value(MetricNames.Quarantined) > 0 || member.Report?.State == "quarantined";

    public static IEnumerable<RuleResult> Databases(ClusterView cluster)
    {
        // Only a learner's keys are read, and netcd 0.2 exits when a client reads a damaged page.
        var damaged = cluster.Members.Where(static one => IsSure(one)
            || one is { Seen.HashFailure.Kind: FailureKind.Other, IsVoter: false, HasJustFailed: true }).ToList();
        if (damaged.Count == 0)
        {
            yield break;
        }

        var isAlone = cluster.Voters is [var only] && damaged.Contains(only);
        yield return new Finding(
            Rule,
            Severity.Critical,
            $"The database of {Phrases.List(damaged)} is {(damaged.Exists(IsSure) ? "" : "probably ")}damaged.")
        {
            Evidence = [.. damaged.Select(Evidence)],
            Consequence = isAlone
                ? "Requests that need the damaged part fail, and so do snapshots. No other voter has a copy."
                : "A member with a damaged database serves no clients. Until its repair, fewer members have the data.",
            Next = isAlone ? Alone(cluster, damaged[0]) : WithOthers(cluster, damaged),
        };
    }

    /// <summary>Damage that costs no data, but shows a bad disk.</summary>
    public static IEnumerable<RuleResult> Disks(ClusterView cluster) =>
        from one in cluster.Answering
        let seconds = one.SecondsSince(MetricNames.LastRepair, cluster.Observations.Time)
        let isLog = HasDamaged(one.Member, "log")
        where isLog || seconds < RecentRepairSeconds
        select new Finding(
            "damaged-disk",
            isLog ? Severity.Warning : Severity.Note,
            isLog ? $"A file of the log of {one} is damaged." : $"{one} has repaired its damaged database.")
        {
            Evidence = [isLog ? "Its scrub has found that." : $"That was {Phrases.Duration(seconds ?? 0)} ago."],
            Consequence = isLog
                ? "The member soon replaces it, unless --max-wals is 0. Until then, a start may fail."
                : "No data is lost. If damage returns within a day, the member stays in quarantine.",
            Next = [new($"On the machine of {one}, look for errors of the disk or the memory.", "dmesg | tail")],
        };

    private static bool IsSure(MemberView member) =>
        member.Seen?.HashFailure?.Kind == FailureKind.Damaged || HasDamaged(member, "database")
        || IsQuarantined(member) || WasInterrupted(member);

    // A member closes its connections when it goes into quarantine, and a small database is repaired before the
    // sample ends. So the request for its hash may get no reason, and no page may show the damage.
    private static bool WasInterrupted(MemberView member) =>
        member.Seen is { HashFailure.Kind: not FailureKind.TooCostly } seen
        && seen.Metrics.Where(page => page.MemberId() == member.Id).ToList() is [var first, .., var last]
        && last.Value(MetricNames.LastRepair) > first.Value(MetricNames.LastRepair);

    private static bool HasDamaged(MemberView member, string file) =>
        member.Page?.Value($"{MetricNames.Damaged}{{file=\"{file}\"}}") > 0;

    private static string ObstacleOf(MemberView member) => member.Page?.Info(MetricNames.RepairDelayed, "reason") ?? "";

    private static string Evidence(MemberView member) => member switch
    {
        _ when IsQuarantined(member) => $"{member} is in quarantine: {member.Report?.Reason ?? "its log says why"}.",
        { Seen.HashFailure: { Kind: FailureKind.Damaged } failure } =>
            $"{member} cannot hash its keys: {failure.Text}.",
        _ when WasInterrupted(member) => $"{member} gave no hash, and has replaced its database during this check.",
        _ when IsSure(member) => $"The metrics of {member} show {MetricNames.Damaged} 1.",
        _ => $"{member} has ended while this check read its keys.",
    };

    private static Remedy[] Alone(ClusterView cluster, MemberView member) =>
    [
        Remedy.Reading(
            $"Copy the data directory of {member}. Then see on its machine whether its log names a key.",
            static one => $"{one.Log} -n 1000000 | grep 'the database is damaged'"),
        new("If it does, overwrite or delete that key. The next compaction then removes the damaged value."),
        new(
            "If it names pages of the disk, the page cache may have their last sound copy. Do not stop the member "
            + "before you have tried to save a snapshot and to defragment, which writes them again."),
        new Remedy(
            $"Otherwise stop {member}, and salvage its files on its machine. That also prints how to restore them.",
            "etcdutl salvage --data-dir=DIR --out=salvaged.db").Stops(cluster, member),
    ];

    private static Remedy[] WithOthers(ClusterView cluster, List<MemberView> damaged)
    {
        var sick = cluster.Answering.Where(one => damaged.Contains(one.Member)).ToList();
        var voters = cluster.Answering.Except(sick).Where(static one => one.Member.IsVoter).ToList();
        var sound = voters.Where(one => one.Member.HasQuorum && !sick.Exists(other => Fork.IsAhead(other, one)))
            .CountBy(static one => one.Seen.Hash?.Hash ?? 0).Select(static one => one.Value).DefaultIfEmpty().Max();
        if (sound < cluster.Quorum)
        {
            return
            [
                new("Replace no member: too few others are sound and have all data. Copy every data directory."),
                .. voters.Select(one => DataRules.Save(cluster, one)),
                new Remedy(
                    "Start the members that are down. A repair needs a quorum, and a member with confirmed data.")
                    .Starts(cluster, cluster.Members.Where(static one => !one.Runs)),
                new("If that does not help, restore the cluster from a sound member that has all data, or a backup."),
            ];
        }

        return damaged.TrueForAll(static one => one.Page?.Value(MetricNames.Quarantined) >= 0 && ObstacleOf(one) == "")
            ?
            [
                new("The repair needs no help. Check the disk, and look again in a minute.", cluster.Etcdctl("doctor")),
                .. Advice.Replace(cluster, damaged, "Only if it stays damaged, keep a copy of its directory. Then"),
            ]
            : Advice.Replace(cluster, damaged, "Check its disk, and keep a copy of its directory. Then");
    }
}
