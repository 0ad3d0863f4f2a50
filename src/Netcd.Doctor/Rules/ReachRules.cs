using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Members and endpoints that do not answer.</summary>
internal static class ReachRules
{
    /// <summary>The given endpoints that failed, and that belong to no known member.</summary>
    public static IEnumerable<RuleResult> Endpoints(ClusterView cluster)
    {
        var isBlind = cluster.Answering.Count == 0;
        var failed = cluster.Observations.Endpoints
            .Where(one => one.IsGiven && cluster.Members.All(member => !ReferenceEquals(member.Seen, one)))
            .Where(static one => one is not { Failure.Kind: FailureKind.Denied, Statuses.Count: > 0 })
            .SelectMany(static one => one.Failure is { } failure ? [(one.Endpoint, Failure: failure)] : NoFailures)
            .Where(static one => !CertificateRules.Explains(one.Failure)).ToList();
        foreach (var group in failed.GroupBy(static one => one.Failure.Kind))
        {
            var names = group.Select(static one => one.Endpoint).ToList();
            var advice = FailureAdvice.Of(group.Key, names, cluster.Commands);
            yield return new Finding(advice.Rule, isBlind ? Severity.Critical : Severity.Warning, advice.Summary)
            {
                Evidence = [.. group.Select(static one => $"{one.Endpoint}: {one.Failure.Text}")],
                Consequence = "Clients with the same settings cannot use this endpoint.",
                Next = advice.Next,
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
            yield return new SkippedCheck($"the state of {Phrases.List(missing)}", "no answer");
        }

        // The finding about the quorum names them.
        if (cluster.HasLostQuorum)
        {
            yield break;
        }

        foreach (var member in missing.Where(static one => !CertificateRules.Explains(one.Seen?.Failure)))
        {
            yield return cluster.LeaderHears(member) ? OnlyForPeers(member) : Missing(cluster, member);
        }
    }

    /// <summary>Says why a member has no status.</summary>
    public static string Why(MemberView member) => member.Seen switch
    {
        null when member.Runs => $"{member} runs at {member.PeerPort?.Url}, but has not joined yet.",
        null => $"{member} was added at {Phrases.List(member.Listed.PeerUrls)}, but has never started.",
        { Failure: { Kind: FailureKind.Silent or FailureKind.Refused } failure } seen when member.Runs =>
            $"{member} runs, but serves no clients at {seen.Endpoint}: {failure.Text}. A member does that from its "
            + "start until it reaches a leader.",
        { Failure: { } failure } seen when member.HasJustFailed =>
            $"{member} at {seen.Endpoint} answered at first, but then: {failure.Text}.",
        { Failure: { } failure } seen => $"{member} at {seen.Endpoint}: {failure.Text}.",
        var seen => $"{member} at {seen.Endpoint}: another member answers there.",
    };

    private static Finding OnlyForPeers(MemberView member) => new(
        "unreachable", Severity.Warning, $"{member} takes part in the cluster, but does not answer this client.")
    {
        Evidence =
        [
            member.Seen?.Failure is { } failure ? $"{member.Endpoint}: {failure.Text}." : Why(member),
            $"The leader receives messages from {member}.",
        ],
        Consequence = "Clients on this machine cannot use it. The quorum is not affected.",
        Next =
        [
            new($"Check --advertise-client-urls and --listen-client-urls of {member}, and the firewall for that port."),
            Advice.ReadLog(member),
        ],
    };

    private static Finding Missing(ClusterView cluster, MemberView member) => new(
        "unreachable",
        cluster.Answering.Count > 0 ? Severity.Warning : Severity.Critical,
        member.Runs ? $"{member} runs, but serves no clients." : $"{member} does not answer.")
    {
        Evidence = [Why(member)],
        Consequence = !cluster.HasQuorum ? "Clients cannot use it."
            : member.IsVoter ? Advice.Margin(cluster, cluster.Working)
            : "The learner does not catch up.",
        Next =
        [
            Advice.ReadLog(member),
            member.Runs
                ? new("Check that it reaches the peer ports of the others, and that they accept its certificate.")
                : new("Start it again.", "systemctl restart etcd"),
            .. cluster.HasQuorum && member.Listed.Name.Length > 0
                ? Advice.Replace(cluster, member, "Only if its machine or its data is gone")
                : [],
        ],
    };

    private static (string Endpoint, ProbeFailure Failure)[] NoFailures => [];
}
