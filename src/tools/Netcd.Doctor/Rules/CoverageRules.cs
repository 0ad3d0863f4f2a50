using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Lists the checks for which a member gave no data.</summary>
internal static class CoverageRules
{
    /// <summary>Without the list of members or a proof of the quorum, a cluster must not be called healthy.</summary>
    public static IEnumerable<RuleResult> Essentials(ClusterView cluster)
    {
        if (cluster.Answering.Count == 0)
        {
            yield break;
        }

        if (!cluster.HasMemberList)
        {
            yield return new SkippedCheck("the list of members", "no member gave it, so there may be more members");
        }

        if (!cluster.HasQuorum && !cluster.HasLostQuorum)
        {
            yield return new SkippedCheck("quorum", "no voter could be asked for a linearizable read");
        }

        if (cluster.HasLostQuorum || (cluster.HasMemberList && cluster.HasQuorum))
        {
            yield break;
        }

        if (cluster.Answering.FirstOrDefault(static one => one.Seen.IsProxy) is { } proxy && !cluster.HasMemberList)
        {
            yield return new Finding(
                "incomplete", Severity.Warning, $"The check is incomplete: {proxy.Seen.Endpoint} is a gRPC proxy.")
            {
                Evidence = ["It lists itself instead of the members."],
                Consequence = "Members may be down without a finding.",
                Next = [new("Name the members in --endpoints. The proxy's own flag of that name has them.")],
            };
            yield break;
        }

        var denial = cluster.Answering.Select(static one => one.Seen.Failure).OfType<ProbeFailure>().FirstOrDefault();
        yield return new Finding(
            "incomplete",
            Severity.Warning,
            cluster.HasMemberList
                ? "The check is incomplete: the quorum could not be confirmed."
                : "The check is incomplete: no member gave the list of members.")
        {
            Evidence =
                [denial is null ? $"Only {Phrases.List(cluster.Answering)} answered, or too late." : $"{denial.Text}."],
            Consequence = "Members may be down without a finding.",
            Next =
            [
                denial is null
                    ? new("Name a voter in --endpoints, and allow more time.", cluster.Etcdctl(
                        "doctor --command-timeout=30s"))
                    : new("Run the command again with --user, as a user with the role root."),
            ],
        };
    }

    public static IEnumerable<RuleResult> LateMembers(ClusterView cluster) =>
        cluster.Members.Where(static one => one.Seen?.Failure?.Kind == FailureKind.AskedLate).ToList() is [_, ..] late
            ? [Incomplete(
                $"{Phrases.Subject(late, "was", "were")} asked too late.",
                late.Select(ReachRules.Why),
                "Members may be down without a finding.",
                new("Allow more time.", cluster.Etcdctl("doctor --command-timeout=30s")))]
            : [];

    /// <summary>Members have the same quota, so one that tells it is enough.</summary>
    public static IEnumerable<RuleResult> Quota(ClusterView cluster) => cluster.Answering.Count == 0
        || !cluster.Answering.All(static one => one is { QuotaBytes: 0, Seen.MetricsFailure: not null })
        ? []
        : cluster.Answering.All(static one => one.Seen.IsProxy || EndpointText.IsSocket(one.Seen.Endpoint))
        ? [new SkippedCheck("the quota", "the endpoint has no metrics; name them with --metrics-urls")
            { IsEssential = true }]
        : [Incomplete(
            "no member gave its metrics, so the quota is unknown.",
            cluster.Answering.Select(static one =>
                $"{one} has {Phrases.Bytes(one.Status.SizeBytes)}. Its metrics: {one.Seen.MetricsFailure?.Text}."),
            "The database may be nearly full, or a disk slow, without a finding.",
            new(
                "Name the members' --listen-metrics-urls or --listen-client-http-urls. If those are local addresses, "
                + "run this on a member's machine.",
                (cluster.Commands with { MetricsUrls = "METRICS_URL" }).Etcdctl("doctor")))];

    /// <summary>A hash that a member could not compute may hide damage.</summary>
    public static IEnumerable<RuleResult> FailedHashes(ClusterView cluster) => cluster.Answering
        .Where(static one => one.Seen.HashFailure is { Kind: FailureKind.Other, Text: var text }
            && !text.Contains("required revision", StringComparison.Ordinal)).ToList() is [_, ..] failed
        ? [Incomplete(
            $"the data of {Phrases.List(failed)} could not be compared.",
            failed.Select(static one => $"{one}: {one.Seen.HashFailure?.Text}."),
            "Its data may be damaged without a finding.",
            Advice.ReadLog(Phrases.List(failed)))]
        : [];

    public static IEnumerable<RuleResult> Metrics(ClusterView cluster) => Skipped(
        cluster.Answering.Where(static one => one.Pages.Count < 2),
        "disk, leader changes, watchers, quota and compaction",
        static one => one.Seen.MetricsFailure?.Text ?? "it gave its metrics less than twice");

    public static IEnumerable<RuleResult> FreeSpace(ClusterView cluster) => Skipped(
        cluster.Answering.Where(one =>
            !cluster.Witnesses.Any(at => at.Member == one.Member && at.Report.FreeBytes >= 0)),
        "the free disk space",
        static _ => "it is not reported; run etcdctl doctor --node on each machine");

    public static IEnumerable<RuleResult> Logins(ClusterView cluster) => Skipped(
        cluster.Answering.Where(static one => one.Status.ClusterId.Length == 0),
        "cluster ID, member list and hash",
        static one => $"{one.Seen.Failure?.Text ?? "it needs a login"}. Its metrics were used instead of its status")
        .Select(static one => one with { IsEssential = true });

    /// <summary>Returns one line for each reason, with the members to which it applies.</summary>
    public static IEnumerable<SkippedCheck> Skipped(
        IEnumerable<AnsweringMember> members, string subject, Func<AnsweringMember, string> reason) =>
        members.GroupBy(reason, StringComparer.Ordinal)
            .Select(same => new SkippedCheck($"{subject} of {Phrases.List(same)}", same.Key));

    public static string Reason(ProbeFailure failure) =>
        failure.Kind == FailureKind.Denied ? $"{failure.Text}; use --user with the role root" : failure.Text;

    private static Finding Incomplete(string reason, IEnumerable<string> evidence, string consequence, Remedy next) =>
        new("incomplete", Severity.Warning, $"The check is incomplete: {reason}")
        {
            Evidence = [.. evidence], Consequence = consequence, Next = [next],
        };
}
