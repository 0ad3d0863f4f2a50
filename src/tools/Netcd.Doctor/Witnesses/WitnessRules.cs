using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Rules;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Witnesses;

/// <summary>What members say of themselves. These findings quote them, and guess nothing.</summary>
internal static class WitnessRules
{
    // Errors of connections to peers whose cause is certain, in the words of Go's etcd and of netcd.
    private static readonly (string Rule, string Cause, string Cure, string[] Words)[] Known =
    [
        ("peer-url", "a host name does not resolve",
            "Make the names in the peer URLs resolve on the members' machines. No member needs a restart.",
            ["tcp: lookup "]),
        ("peer-certificate", "a peer certificate is refused",
            "Give each member a --peer-cert-file for servers and clients that names its address, from a CA in all "
            + "members' --peer-trusted-ca-file. Also check the clocks, and the names that the members allow.",
            ["x509: ", " certificate", "does not match any of"]),
        ("peer-url", "only one side uses TLS", "Use the same scheme in a member's peer URL and its --listen-peer-urls.",
            ["not look like a TLS handshake"]),
        ("peer-url", "a peer URL leads to another member",
            "Compare the peer URLs in the list of members with the members' addresses.", ["to field mismatch"]),
        ("foreign-member", "they have different cluster IDs",
            "Check each member's --data-dir. Replace one that was restored alone, or has started without its data.",
            ["cluster ID mismatch"]),
    ];

    /// <summary>The rules for Go's etcd look at the peer ports, and may know more exact advice.</summary>
    public static IEnumerable<RuleResult> PeerErrors(ClusterView cluster, IEnumerable<RuleResult> earlier) =>
        from complaint in Complaints(cluster)
        where !IsGone(complaint.About)
        let known = Array.FindIndex(Known, one => one.Words.Any(complaint.Text.Contains))
        where known >= 0 && !earlier.OfType<Finding>().Any(one => one.Rule == Known[known].Rule)
        group complaint by known into same
        orderby same.Key
        let sick = cluster.Members.Where(one => cluster.HasQuorum && !one.HasQuorum && !cluster.PeersHear(one)
            && same.Any(complaint => complaint.Who == one || complaint.About == one)).ToList()
        select new Finding(
            Known[same.Key].Rule,
            cluster.HasQuorum ? Severity.Warning : Severity.Critical,
            (sick.Count > 0 ? $"{Phrases.List(sick)} and the others cannot connect" : "Members cannot connect")
            + $", because {Known[same.Key].Cause}.")
        {
            Evidence = [.. same.Select(static one => one.Text)],
            Consequence = cluster.HasQuorum ? "The cluster survives fewer failures." : QuorumRules.Stopped,
            Next = [new(Known[same.Key].Cure), new("Then look again.", cluster.Etcdctl("doctor"))],
        };

    /// <summary>The finding about a lost quorum names these members too.</summary>
    public static IEnumerable<RuleResult> Waiting(ClusterView cluster) =>
        from witness in cluster.Witnesses
        where witness.Waits && !cluster.HasLostQuorum
        group witness by cluster.HasQuorum into same
        select new Finding(
            same.Key ? "cut-off" : "no-quorum",
            same.Key ? Severity.Warning : Severity.Critical,
            same.Key ? $"{Phrases.Subject([.. same], "is", "are")} cut off from the leader."
                : $"{Phrases.Subject([.. same], "runs, but waits", "run, but wait")} for a quorum.")
        {
            Evidence = [.. same.Select(static one => Quote(one, one.Report)), .. Quotes(cluster)],
            Consequence = "After a start, a member serves clients only when it has reached a leader.",
            Next =
            [
                new("Start the members that do not run. For the others, check the firewall and the peer URLs."),
                new("Then look again.", cluster.Etcdctl("doctor")),
            ],
        };

    public static IEnumerable<RuleResult> FullDisks(ClusterView cluster)
    {
        var full = cluster.Witnesses.Where(static one => one.Report.FreeBytes < MachineRules.SegmentBytes).ToList();
        var isSpare = cluster.Working - full.Count(static one => one.Member?.HasQuorum == true) >= cluster.Quorum;
        var level = isSpare ? Severity.Warning : Severity.Critical;
        return full.Select(one => MachineRules.Full(one.Name, one.Report.FreeBytes ?? 0, "") with { Severity = level });
    }

    public static string Quote(object member, MemberReport report) => $"{member} is {report.State}: {report.Reason}.";

    /// <summary>The errors of connections to and from these members; without any, of all connections.</summary>
    public static IEnumerable<string> Quotes(ClusterView cluster, params IReadOnlyList<MemberView> members) =>
        Complaints(cluster).Where(one => members.Count == 0 || members.Any(at => at == one.Who || at == one.About))
            .Select(static one => one.Text);

    // Kubernetes withdraws the name of a pod that does not run, which is then only an effect.
    private static bool IsGone(MemberView? member) =>
        member is { Runs: false, Seen: null or { Failure.Kind: FailureKind.NoRoute or FailureKind.Refused } };

    private static IEnumerable<(MemberView? Who, MemberView? About, string Text)> Complaints(ClusterView cluster) =>
        from witness in cluster.Witnesses
        from error in witness.Report.PeerErrors
        select (witness.Member, cluster.Members.FirstOrDefault(one => one.Id == error.Peer),
            $"{witness} says{(error.Peer is "" ? "" : $" of {cluster.NameOf(error.Peer)}")}: \"{error.Text}\""
            + (error.Text.Contains("i/o timeout") ? ", as with a firewall or a machine that is off." : "."));
}
