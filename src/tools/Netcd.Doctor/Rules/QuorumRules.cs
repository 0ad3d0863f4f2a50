using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Witnesses;

namespace Netcd.Doctor.Rules;

/// <summary>Whether the cluster and each member can serve writes and linearizable reads.</summary>
internal static class QuorumRules
{
    public const string Stopped = "Writes and linearizable reads fail. Kubernetes cannot change anything.";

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
            .. cluster.Answering.Select(Symptom),
            .. LinkRules.Blocked(cluster.Answering),
            .. WitnessRules.Quotes(cluster),
        ];
        yield return cluster.Voters.Count - missing.Count < cluster.Quorum ? TooFew(cluster, missing, evidence)
            : cluster is { HasMemberList: true, Voters: [var only] } ? Stalled(only, evidence)
            : NoLeader(cluster, evidence);
    }

    public static IEnumerable<RuleResult> StalledWrites(ClusterView cluster)
    {
        if (cluster.Leader is { Seen.Proposals.Failure.Kind: not FailureKind.Denied, Member.HasQuorum: true } leader
            && leader.Seen.LocalReads is { Seconds.Count: > 3 })
        {
            yield return new Finding(
                "writes-stall", Severity.Critical, "Writes do not finish, although reads do, as when a disk hangs.")
            {
                Evidence =
                    [$"The leader {leader} applied no request of this check: {leader.Seen.Proposals.Failure.Text}."],
                Consequence = "Writes time out. Kubernetes cannot change anything.",
                Next = [Advice.CheckDisk(leader), Advice.SlowLog(leader), .. Advice.MoveLeader(cluster, [leader])],
            };
        }
    }

    public static IEnumerable<RuleResult> CutOff(ClusterView cluster)
    {
        // In an idle cluster, no member syncs.
        var othersSync = cluster.Answering.Any(static one => one.Growth(MetricNames.Syncs + "_count") > 0);
        bool Hangs(AnsweringMember member) => othersSync && MayHang(member);

        // A member that hears its leader, but applies nothing, is behind.
        var groups = cluster.Answering.Where(one => cluster.HasQuorum && IsCutOff(cluster, one))
            .Where(one => Hangs(one) || !MembershipRules.IsStuck(one)).GroupBy(Hangs);
        foreach (var group in groups)
        {
            var members = group.ToList();
            var disk = Advice.CheckDisk(Phrases.List(members));
            var views = members.ConvertAll(static one => one.Member);
            var network = CheckPeers(cluster, views);
            yield return new Finding(
                group.Key ? "stalled" : "cut-off",
                Severity.Warning,
                group.Key
                    ? $"{Phrases.Subject(members, "has", "have")} stalled, and finished no sync of the disk."
                    : $"{Phrases.Subject(members, "is", "are")} cut off from the leader.")
            {
                Evidence =
                [
                    .. members.Select(Symptom), .. LinkRules.Blocked(members), "Other members confirm reads.",
                    .. WitnessRules.Quotes(cluster, views),
                ],
                Consequence = "Its clients time out, or read old data. "
                    + (views.Exists(static one => one.IsVoter) ? Advice.Margin(cluster, cluster.Working)
                        : "Do not promote it before it is connected."),
                Next = group.Key ? [disk, .. network] : [.. network, disk],
            };
        }
    }

    private static string Symptom(AnsweringMember member) =>
        !member.Status.HasLeader ? $"{member} has no leader."
        : member.Status.IsLearner ? $"The learner {member} names a leader, but gets no entries."
        : member.Status.IsLeader ? $"{member} calls itself the leader, but could not confirm a read."
        : $"{member} names a leader, but could not confirm a read.";

    // A member that is cut off drops its leader within seconds. One whose disk hangs may not get to do that.
    private static bool MayHang(AnsweringMember member) => member.Status is { HasLeader: true, IsLearner: false }
        && member.Metric(MetricNames.Syncs + "_count") > 0 && member.Growth(MetricNames.Syncs + "_count") == 0;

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
            Next = missing.TrueForAll(static one => one.HasNeverStarted) ? UndoJoin(cluster) :
            [
                new Remedy(
                    $"Start {(needed < missing.Count ? $"at least {needed} of " : "")}{Phrases.List(missing)}. "
                    + "Then nothing is lost.").Starts(cluster, missing),
                .. Advice.OnNode(cluster, missing),
                Recover(cluster),
            ],
        };
    }

    private static Remedy[] UndoJoin(ClusterView cluster) =>
    [
        new("Start the new member at its peer URL, with --initial-cluster-state=existing and an empty data directory."),
        new(
            "If that cannot be done, rebuild the cluster without it. The command shows its plan first.",
            cluster.Commands.Etcdctl("recover")),
    ];

    private static Remedy Recover(ClusterView cluster) => new(
        "Only if their data is gone for good: rebuild the cluster from the survivor with the best log. This loses the "
        + "writes that only the others had. The command shows its plan first.",
        cluster.Commands.Etcdctl("recover"));

    private static Finding Stalled(MemberView only, string[] evidence) =>
        new("stalled", Severity.Critical, $"The only voter, {only}, has stalled.")
        {
            Evidence = evidence,
            Consequence = Stopped,
            Next = [Advice.CheckDisk(only), Advice.SlowLog(only)],
        };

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
            ?
            [
                .. cluster.Answering.Where(MayHang).Select(Advice.CheckDisk),
                .. CheckPeers(cluster, cluster.Voters),
                .. cluster.Answering.Any(MayHang) ? [] : new[] { Advice.CheckDisk("each member") },
            ]
            : [new Remedy("Start the members that do not run."), Recover(cluster)],
    };

    /// <summary>A learner confirms no reads, and never drops its leader. So only its progress tells.</summary>
    public static bool IsCutOff(ClusterView cluster, AnsweringMember member) => !member.Member.HasQuorum
        && (!member.Status.HasLeader || member.FailsReads
            || (member.Status.IsLearner && cluster.Leader is { IsCalm: true } leader
                && member.Status.SecondsAfter(member.FirstStatus) >= 1
                && member.Status.CommittedIndex == member.FirstStatus.CommittedIndex
                && member.Status.CommittedIndex >= leader.FirstStatus.CommittedIndex
                && (leader.BytesFrom(member.Member) == 0 || (leader.Seen.Proposals?.Seconds.Count > 1
                    && member.Status.CommittedIndex + 1 < leader.Status.CommittedIndex))));

    public static Remedy[] CheckPeers(ClusterView cluster, IReadOnlyList<MemberView> members) =>
    [
        .. Advice.OnNode(cluster, members.Contains(cluster.Local) ? [] : members.Take(1)),
        new("Check the firewall and the peer certificates for "
            + $"{Phrases.List(members.SelectMany(static one => one.Listed.PeerUrls))}."),
    ];
}
