using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether the cluster and each member can serve writes and linearizable reads.</summary>
internal static class QuorumRules
{
    private const string Stopped = "Writes and linearizable reads fail. Kubernetes cannot change anything.";

    public static IEnumerable<RuleResult> LostQuorum(ClusterView cluster)
    {
        if (!cluster.HasLostQuorum)
        {
            yield break;
        }

        var missing = cluster.Voters.Where(static voter => !voter.Runs).ToList();
        string[] evidence =
        [
            .. cluster.Voters.Where(static voter => voter.Status is null).Select(ReachRules.Why),
            .. cluster.Answering.Select(static one => one.Status.HasLeader
                ? $"{one} names a leader, but could not confirm a read."
                : $"{one} has no leader."),
        ];
        yield return cluster.Voters.Count - missing.Count < cluster.Quorum
            ? TooFew(cluster, missing, evidence)
            : NoLeader(cluster, evidence);
    }

    public static IEnumerable<RuleResult> StalledWrites(ClusterView cluster)
    {
        if (cluster.Leader is { Seen.Proposals.Failure.Kind: not FailureKind.Denied, Member.HasQuorum: true } leader
            && leader.Seen.LocalReads is { Seconds.Count: > 3 })
        {
            yield return new Finding("writes-stall", Severity.Critical, "Writes do not finish, although reads do.")
            {
                Evidence =
                    [$"The leader {leader} applied no request of this check: {leader.Seen.Proposals.Failure.Text}."],
                Consequence = "Writes time out. Kubernetes cannot change anything.",
                Next = [Advice.SlowLog(leader), .. Advice.MoveLeader(cluster, [leader])],
            };
        }
    }

    public static IEnumerable<RuleResult> CutOff(ClusterView cluster)
    {
        // A member that hears its leader, but applies nothing, is behind.
        var cutOff = cluster.Answering.Where(IsCutOff).Where(static one => !MembershipRules.IsStuck(one)).ToList();
        if (!cluster.HasQuorum || cutOff.Count == 0)
        {
            yield break;
        }

        yield return new Finding(
            "cut-off", Severity.Warning, $"{Phrases.Subject(cutOff, "is", "are")} cut off from the leader.")
        {
            Evidence =
            [
                .. cutOff.Select(static one => one.Status.HasLeader
                    ? $"{one} answers, but could not confirm a read, while other members could."
                    : $"{one} answers, but has no leader, while other members have one."),
            ],
            Consequence = "Its clients time out, or read old data. " + Advice.Margin(cluster, cluster.Working),
            Next = [PeerLog(cutOff[0]), CheckPeers(cutOff.Select(static one => one.Member))],
        };
    }

    private static bool IsCutOff(AnsweringMember member) =>
        !member.Member.HasQuorum && (!member.Status.HasLeader || member.FailsReads);

    private static Finding TooFew(ClusterView cluster, List<MemberView> missing, string[] evidence)
    {
        var needed = cluster.Quorum - (cluster.Voters.Count - missing.Count);
        return new Finding(
            "no-quorum",
            Severity.Critical,
            $"The cluster has lost its quorum: it needs {cluster.Quorum} of its {cluster.Voters.Count} voters, "
            + $"but {Phrases.Subject(missing, "does", "do")} not answer.")
        {
            Evidence = evidence,
            Consequence = Stopped,
            Next =
            [
                new(
                    needed < missing.Count
                        ? $"Start at least {needed} of {Phrases.List(missing)}. Then nothing is lost."
                        : $"Start {Phrases.List(missing)}. Then nothing is lost.",
                    "systemctl restart etcd"),
                .. Force(cluster),
            ],
        };
    }

    private static Remedy[] Force(ClusterView cluster)
    {
        const string Loss =
            "This loses the writes that only the others had. Add the others again, on empty directories.";
        var best = cluster.Answering.Where(static one => one.Member.IsVoter)
            .MaxBy(static one => one.Status.CommittedIndex);
        if (best is null or { Status.ClusterId: "" }
            || cluster.Voters.Any(static voter => voter is { Runs: true, Status: null }))
        {
            return
            [
                new(
                    "Only if their data is gone for good: stop all members, copy their data directories, and find the "
                    + "one with the highest index.",
                    "etcdutl doctor --data-dir=DIR"),
                new($"Start that member once with --force-new-cluster added to its flags. {Loss}"),
            ];
        }

        return
        [
            new(
                $"Only if their data is gone for good: save the data of {best}, which is the newest that is left.",
                Advice.Snapshot(cluster, best.Seen)),
            new($"Then stop all members, and start {best} once with --force-new-cluster added to its flags. {Loss}"),
        ];
    }

    private static Finding NoLeader(ClusterView cluster, string[] evidence) => new(
        cluster.HasMemberList ? "no-leader" : "no-quorum",
        Severity.Critical,
        cluster.HasMemberList
            ? "The cluster has no working leader, although enough voters run."
            : "The cluster has lost its quorum.")
    {
        Evidence = evidence,
        Consequence = Stopped,
        Next = cluster.HasMemberList
            ? [PeerLog(cluster.Answering[0]), CheckPeers(cluster.Voters)]
            : [new("Start the members that do not run.", "systemctl restart etcd"), .. Force(cluster)],
    };

    private static Remedy PeerLog(AnsweringMember member) => new(
        $"On the machine of {member}, see why it does not reach its peers.",
        "journalctl -u etcd -n 500 | grep -E 'unhealthy status|rejected connection|mismatch|slow fdatasync'");

    private static Remedy CheckPeers(IEnumerable<MemberView> members) => new(
        "Check the firewall and the peer certificates for "
        + $"{Phrases.List(members.SelectMany(static one => one.Listed.PeerUrls).DefaultIfEmpty("the peer ports"))}.");
}
