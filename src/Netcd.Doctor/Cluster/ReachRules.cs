using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Cluster;

/// <summary>Members and endpoints that do not answer.</summary>
internal static class ReachRules
{
    /// <summary>The given endpoints that failed, and that belong to no known member.</summary>
    public static IEnumerable<RuleResult> Endpoints(ClusterView cluster)
    {
        var isBlind = cluster.Answering.Count == 0;
        var failed = cluster.Observations.Endpoints
            .Where(one => one.IsGiven && cluster.Members.All(member => member.Seen != one))
            .SelectMany(static one => one.Failure is { } failure ? [(one.Endpoint, Failure: failure)] : NoFailures)
            .ToList();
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

        var working = cluster.Voters.Count(static voter => voter.Status is not null);
        foreach (var member in missing)
        {
            yield return new Finding("unreachable", Severity.Warning, $"{member} does not answer.")
            {
                Evidence = [Why(member)],
                Consequence = member.IsVoter ? Advice.Margin(cluster, working) : "The learner does not catch up.",
                Next =
                [
                    Advice.ReadLog(member),
                    new("Start it again.", "systemctl restart etcd"),
                    .. Advice.Replace(cluster, member, "Only if its machine or its data is gone"),
                ],
            };
        }
    }

    /// <summary>Says why a member has no status.</summary>
    public static string Why(MemberView member) => member.Seen switch
    {
        null => $"{member} was added at {Phrases.List(member.Listed.PeerUrls)}, but has never started.",
        { Failure: { } failure } seen => $"{member} at {seen.Endpoint}: {failure.Text}",
        var seen => $"{member} at {seen.Endpoint}: another member answers there.",
    };

    private static (string Endpoint, ProbeFailure Failure)[] NoFailures => [];
}
