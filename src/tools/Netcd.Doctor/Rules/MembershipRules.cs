using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>The number, roles, versions and progress of the members.</summary>
internal static class MembershipRules
{
    // A member is behind if it lacks what the leader had committed this long before.
    private const double BehindSeconds = 1;

    public static IEnumerable<RuleResult> NeverStarted(ClusterView cluster) => cluster.Members
        .Where(member => member.HasNeverStarted && !cluster.HasLostQuorum)
        .Select(member => new Finding(
            member.IsVoter ? "never-started" : "forgotten-learner",
            Severity.Warning,
            $"A {(member.IsVoter ? "voter" : "learner")} was added, but has never started.")
        {
            Evidence = [ReachRules.Why(member)],
            Consequence = member.IsVoter
                ? "It counts as a failed voter. " + Advice.Margin(cluster, cluster.Working)
                : "It blocks adding another learner.",
            Next =
            [
                new("Start it with --initial-cluster-state=existing, on an empty data directory."),
                new("Or remove it.", cluster.Etcdctl(Advice.Remove(member))),
            ],
        });

    public static IEnumerable<RuleResult> Behind(ClusterView cluster)
    {
        if (cluster.Answering.MaxBy(static one => one.FirstStatus.CommittedIndex) is not { } ahead)
        {
            return [];
        }

        return cluster.Answering.Where(one => cluster.HasQuorum && IsBehind(one, ahead)).Select(member => new Finding(
            "behind", Severity.Warning, $"{member} is behind the other members.")
        {
            Evidence =
            [
                $"{member} has applied entry {member.Status.AppliedIndex}. {ahead} had committed entry "
                + $"{ahead.FirstStatus.CommittedIndex} "
                + $"{Phrases.Duration(member.Status.SecondsAfter(ahead.FirstStatus))} before.",
                .. member.Metric(MetricNames.Defragmenting) > 0
                    ? [$"{member} is defragmenting."]
                    : cluster.Leader is { } leader && leader != member && leader.BytesFrom(member.Member) == 0
                    ? [$"{member} is cut off: the leader does not hear it."]
                    : Array.Empty<string>(),
                $"While it was watched, it applied "
                + $"{Phrases.Number(member.Status.AppliedIndex - member.FirstStatus.AppliedIndex)} and the cluster "
                + $"committed {Phrases.Number(ahead.Status.CommittedIndex - ahead.FirstStatus.CommittedIndex)} "
                + "entries.",
            ],
            Consequence = "Its clients wait, or read old data. If another member fails, writes wait for this one.",
            Next =
            [
                new("Look again in a minute. A member that has just started catches up.", cluster.Etcdctl("doctor")),
                Advice.SlowLog(member),
            ],
        });
    }

    public static IEnumerable<RuleResult> Learners(ClusterView cluster) => cluster.Answering
        .Where(one => one.Status is { IsLearner: true, HasLeader: true } && cluster.HasQuorum)
        .Where(one => !cluster.Answering.Any(other => IsBehind(one, other)))
        .Where(one => !DataRules.IsUnequalLearner(cluster, one) && !QuorumRules.IsCutOff(cluster, one))
        .Select(learner => new Finding(
            "forgotten-learner", Severity.Warning, $"The learner {learner} has caught up, but was not promoted.")
        {
            Evidence = [$"{learner} has applied entry {learner.Status.AppliedIndex}, and does not vote."],
            Consequence = "It does not help the cluster to survive a failure, and it refuses most requests.",
            Next =
            [
                new("Promote it.", cluster.Etcdctl($"member promote {CommandText.Quote(learner.Id)}")),
                new("Or remove it.", cluster.Etcdctl(Advice.Remove(learner.Member))),
            ],
        });

    public static IEnumerable<RuleResult> EvenVoters(ClusterView cluster)
    {
        var count = cluster.Voters.Count;
        if (cluster.HasMemberList && !cluster.HasLostQuorum && count > 0 && count % 2 == 0)
        {
            yield return new Finding(
                "even-voters", Severity.Warning, $"The cluster has an even number of voters: {count}.")
            {
                Evidence = [$"The voters are {Phrases.List(cluster.Voters)}. A quorum needs {cluster.Quorum}."],
                Consequence = count == 2
                    ? "The cluster stops if either member fails."
                    : $"The cluster survives no more failures than one with {count - 1} voters.",
                Next =
                [
                    new(
                        "Add a member, or remove one.",
                        cluster.Etcdctl("member add NAME --peer-urls=URL --learner --promote")),
                ],
            };
        }
    }

    public static IEnumerable<RuleResult> Versions(ClusterView cluster)
    {
        var versions = cluster.Answering.Where(static one => one.Status.Version.Length > 0)
            .GroupBy(static one => one.Status.Version, StringComparer.Ordinal).ToList();
        if (versions.Count > 1)
        {
            yield return new Finding("version-skew", Severity.Warning, "The members run different versions.")
            {
                Evidence = [.. versions.Select(static one => $"{Phrases.Subject([.. one], "runs", "run")} {one.Key}.")],
                Consequence = "That is normal during an upgrade. But the members have different fixes, and clients "
                    + "may get different answers from them.",
                Next =
                [
                    new(
                        "Finish the upgrade, one member at a time. Check the cluster after each.",
                        cluster.Etcdctl("endpoint status --cluster -w table")),
                ],
            };
        }
    }

    /// <summary>Whether the member has not applied the entries that it knew to be committed at the start.</summary>
    public static bool IsStuck(AnsweringMember member) => member.Status.HasLeader && IsBehind(member, member);

    private static bool IsBehind(AnsweringMember member, AnsweringMember ahead) =>
        member.Status.SecondsAfter(ahead.FirstStatus) >= BehindSeconds
        && member.Status.AppliedIndex < ahead.FirstStatus.CommittedIndex;
}
