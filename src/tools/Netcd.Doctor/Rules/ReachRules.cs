using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Witnesses;

namespace Netcd.Doctor.Rules;

/// <summary>Members and endpoints that do not answer.</summary>
internal static class ReachRules
{
    /// <summary>The given endpoints that failed and belong to no known member, and all that want a login.</summary>
    public static IEnumerable<RuleResult> Endpoints(ClusterView cluster)
    {
        var isBlind = cluster.Answering.Count == 0;
        var failed = cluster.Observations.Endpoints
            .Where(one => cluster.Members.Any(member => member.Endpoint == one.Endpoint)
                ? one.Failure?.Kind == FailureKind.Denied
                : one.IsGiven)
            .Where(static one => one is not { Failure.Kind: FailureKind.Denied, Statuses.Count: > 0 })
            .Where(one => !IsDefragmenting(one) && !cluster.Witnesses.Any(at => at.Waits && at.Report == one.Report))
            .SelectMany(static one => one.Failure is { } failure ? [(one.Endpoint, Failure: failure)] : NoFailures)
            .Where(one => !CertificateRules.Explains(one.Failure) && !NodeRules.Explains(cluster, one.Endpoint))
            .ToList();
        foreach (var group in failed.GroupBy(static one => one.Failure.Kind))
        {
            var names = group.Select(static one => one.Endpoint).ToList();
            var advice = FailureAdvice.Of(group.Key, names, cluster.Commands);
            if (advice.Rule == "unreachable" && cluster is { HasMemberList: true, HasQuorum: true }
                && cluster.Answering.Count == cluster.Members.Count)
            {
                advice = advice with
                {
                    Summary = $"{advice.Summary} All listed members answer, so that may be of a removed member.",
                    Next = [new("If so, take it out of the clients' endpoints, and keep its service stopped.")],
                };
            }

            yield return new Finding(advice.Rule, isBlind ? Severity.Critical : Severity.Warning, advice.Summary)
            {
                Evidence =
                [
                    .. group.Select(static one => $"{one.Endpoint}: {one.Failure.Text}"),
                    .. names.SelectMany(one => NodeRules.Quotes(cluster, one)),
                ],
                Consequence = "Clients with the same settings cannot use this endpoint.",
                Next = advice.Rule == "unreachable"
                    ? [.. Advice.OnNode(cluster, names), .. advice.Next]
                    : advice.Next,
            };
        }

        if (isBlind)
        {
            yield return new SkippedCheck("the cluster", "no member answered");
        }
    }

    public static IEnumerable<RuleResult> Members(ClusterView cluster)
    {
        var missing = cluster.Members.Where(static one => one.Status is null && !one.HasNeverStarted).ToList();
        if (missing.Count > 0)
        {
            var isBalanced = missing.TrueForAll(static one => one.SharesUrls);
            yield return new SkippedCheck(
                $"the state of {Phrases.List(missing)}",
                isBalanced ? "they have no client URLs of their own; name them in --endpoints" : "no answer")
            {
                IsEssential = true,
            };
        }

        // The finding about the quorum names them.
        var groups = missing.Where(one => !cluster.HasLostQuorum && !CertificateRules.Explains(one.Seen?.Failure))
            .Where(one => !IsDefragmenting(one.Seen) && !SilenceRules.Explains(cluster, one))
            .Where(static one => one.Seen?.Failure?.Kind is not (FailureKind.AskedLate or FailureKind.Denied))
            .Where(one => !(one.SharesUrls && Works(cluster, one)) && !NodeRules.Explains(cluster, one.Endpoint))
            .GroupBy(one => (
                IsHeard: cluster.PeersHear(one) && !Hangs(one.Seen),
                Runs: one.Runs && (Hangs(one.Seen) || !cluster.HasJustLeft(one))));
        foreach (var group in groups)
        {
            yield return group.Key.IsHeard ? OnlyForPeers([.. group]) : Missing(cluster, [.. group], group.Key.Runs);
        }
    }

    /// <summary>Go's etcd answers no request while it defragments, but serves its metrics.</summary>
    public static IEnumerable<RuleResult> Defragmenting(ClusterView cluster) =>
        from seen in cluster.Observations.Endpoints
        where IsDefragmenting(seen)
        let name = cluster.Members.FirstOrDefault(one => one.Endpoint == seen.Endpoint)?.ToString() ?? seen.Endpoint
        select new Finding(
            "defragmenting", Severity.Warning, $"{name} is defragmenting, and does not answer meanwhile.")
        {
            Evidence = [$"The metrics at {seen.Endpoint} show {MetricNames.Defragmenting} 1."],
            Consequence = "Its clients wait until it has finished.",
            Next = [new("Do not restart it, and defragment no other member. Look again in a minute.", cluster.Etcdctl(
                "doctor"))],
        };

    /// <summary>Says why a member has no status.</summary>
    public static string Why(MemberView member) => member.Seen switch
    {
        _ when member.Report is { Reason.Length: > 0 } report
            && (report.State != "joining" || member.PeerPort?.Failure != null) => WitnessRules.Quote(member, report),
        null when member.SharesUrls =>
            $"{member} was not reached through {Phrases.List(member.Listed.ClientUrls)}, and no member hears it.",
        null when member.Runs => $"{member} runs at {member.PeerPort?.Url}, but has not joined yet.",
        null => $"{member} was added at {Phrases.List(member.Listed.PeerUrls)}, but has never started.",
        { Failure: { } failure } seen when member.HasJustFailed =>
            $"{member} at {seen.Endpoint} answered at first, but then: {failure.Text}.",
        var seen when Hangs(seen) => $"{member} at {seen.Endpoint} serves its metrics, but answers no request.",
        { Failure: { Kind: FailureKind.Silent or FailureKind.Refused } failure } seen when member.Runs =>
            $"{member} answers at its peer port, but not at {seen.Endpoint}: {failure.Text}. After a start, a member "
            + "serves clients only when it has reached a leader.",
        { Failure: { } failure } seen => $"{member} at {seen.Endpoint}: {failure.Text}.",
        var seen => $"{member} at {seen.Endpoint}: another member or cluster answers there.",
    };

    private static (string Endpoint, ProbeFailure Failure)[] NoFailures => [];

    // Which member a load balancer chooses is chance.
    private static bool Works(ClusterView cluster, MemberView member) => member.Seen is null
        && (cluster.PeersHear(member) || cluster.Observations.Endpoints.Any(one => one.Metrics is [.., var page]
                && page.MemberId() == member.Id && page.Value(MetricNames.HasLeader) == 1)
            || (cluster.HasQuorum && member.Runs && cluster.Observations.Endpoints.All(one => one.Metrics.Count == 0)));

    private static bool Hangs(EndpointObservation? seen) =>
        seen is { Failure.Kind: FailureKind.Silent } && seen.Metrics.Count > seen.Statuses.Count;

    private static bool IsDefragmenting(EndpointObservation? seen) =>
        Hangs(seen) && seen?.Metrics[^1].Value(MetricNames.Defragmenting) > 0;

    private static Finding OnlyForPeers(List<MemberView> members) => new(
        "unreachable",
        Severity.Warning,
        $"{Phrases.Subject(members, "takes", "take")} part in the cluster, but cannot be reached from here.")
    {
        Evidence =
        [
            .. members.Select(static member => member.Seen?.Failure is { } failure
                ? $"{member} at {member.Endpoint}: {failure.Text}."
                : Why(member)),
            "Other members are in contact with " + Phrases.List(members) + ".",
            .. members.Where(static one => one.Seen?.Failure?.Kind == FailureKind.Refused).Select(static one =>
                $"The host of {one} refuses the connection, so its --listen-client-urls probably lack that address."),
        ],
        Consequence = "Clients on this machine cannot use these URLs. The quorum is not affected.",
        Next =
        [
            new("If you reach the members through other addresses, name them all in --endpoints."),
            new("Otherwise check their --advertise-client-urls and --listen-client-urls, and the firewall."),
        ],
    };

    private static Finding Missing(ClusterView cluster, List<MemberView> members, bool run)
    {
        // Without the leader's word, a member with an open stream may be silent only for the observer.
        var isUnsure = cluster.Leader is not { Pages.Count: > 1 } && members.Exists(cluster.HasStreamTo);
        var names = Phrases.List(members);
        return new Finding(
            "unreachable",
            cluster.Answering.Count > 0 ? Severity.Warning : Severity.Critical,
            run
                ? $"{Phrases.Subject(members, "runs, but serves", "run, but serve")} no clients."
                : $"{Phrases.Subject(members, "does", "do")} not answer.")
        {
            Evidence =
            [
                .. members.Select(Why),
                .. WitnessRules.Quotes(cluster, members),
                .. members.SelectMany(one => NodeRules.Quotes(cluster, one.Endpoint)),
                .. members.Where(cluster.HasJustLeft).Select(static one =>
                    $"The other members lost their connections to {one} during this check."),
            ],
            Consequence = !cluster.HasQuorum || isUnsure ? "Clients on this machine cannot use these URLs."
                : members.Exists(static one => one.IsVoter) ? Advice.Margin(cluster, cluster.Working)
                : "A learner that is down does not catch up.",
            Next =
            [
                .. Advice.OnNode(cluster, members),
                Advice.ReadLog(names),
                members.Exists(static one => Hangs(one.Seen)) ? Advice.CheckDisk(names)
                    : run ? new("Check the way to the peer ports of the others, and the peer certificates.")
                    : new Remedy($"Start {names} again.").Starts(cluster, members),
                .. run ? [] : new[] { Advice.JudgeFiles(cluster, members) },
                .. cluster.HasQuorum && !run && !isUnsure
                && members.TrueForAll(static one => one.Listed.Name.Length > 0)
                    ? Advice.Replace(cluster, members, "Only if its machine or its data is gone")
                    : [],
            ],
        };
    }
}
