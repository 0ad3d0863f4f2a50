using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether applications can use the peer port, which checks no users and no roles.</summary>
internal static class PeerPortRules
{
    private const string Subject = "who may use the peer port";

    private static readonly Remedy Firewall = new("Let only the members' machines reach that port, with a firewall.");

    /// <summary>A member that was moved to TLS, while the others still know its old URL.</summary>
    public static IEnumerable<RuleResult> WrongScheme(ClusterView cluster) =>
        from member in cluster.Members
        where member.PeerPort?.Failure?.Kind == FailureKind.NeedsTls
        let urls = string.Join(',', member.Listed.PeerUrls).Replace("http://", "https://", StringComparison.Ordinal)
        select new Finding(
            "peer-url",
            cluster.HasLostQuorum ? Severity.Critical : Severity.Warning,
            $"The peer port of {member} uses TLS, but the list of members has it without.")
        {
            Evidence = [$"{member.PeerPort?.Url} expects a TLS handshake."],
            Consequence = "The other members cannot connect to it. If that holds for all, the cluster stops.",
            Next =
            [
                .. cluster.HasQuorum
                    ? []
                    : new[] { new Remedy($"Start {member} with its old peer URLs, to get a quorum.") },
                new(
                    "When all members have their peer certificates, change its URL in the list.",
                    cluster.Etcdctl(
                        $"member update {CommandText.Quote(member.Id)} --peer-urls={CommandText.Quote(urls)}")),
            ],
        };

    public static IEnumerable<RuleResult> Open(ClusterView cluster)
    {
        var own = cluster.Observations.OwnCertificate;
        var hasUsers =
            cluster.Answering.Any(static one => one.Seen.NeedsLogin || one.Metric(MetricNames.AuthRevision) > 1);

        // Without users or certificates, the client port is as open as the peer port.
        if (cluster.Answering.Count == 0 || (own is null && !hasUsers))
        {
            yield break;
        }

        var open = cluster.Members.Where(static one => one.PeerPort is { Failure: null }).ToList();
        var plain = open.FindAll(one => own is null || one.PeerPort?.Certificate is null);
        if (plain.Count > 0)
        {
            yield return Found(
                plain, Severity.Warning, "takes connections without a certificate",
                [Firewall, new("Give a new cluster https for its peers, with --peer-client-cert-auth.")]);
        }

        var secure = open.Except(plain).ToList();
        if (secure.Count > 0 && own is not null)
        {
            // Without users, an application may do everything anyway. kubeadm sets its clusters up like that.
            yield return IsOfMember(own, cluster)
                ? new SkippedCheck(Subject, "--cert may be a member's. Use an application's certificate")
                : Found(
                    secure, hasUsers ? Severity.Warning : Severity.Note,
                    $"accepts the application certificate {own.Subject}",
                    [Firewall, Restrict(cluster)]);
        }

        var unreached = cluster.Answering.Where(static one =>
            one.Member.PeerPort is null or { Failure: not null, Certificate: null });
        foreach (var skipped in CoverageRules.Skipped(unreached, Subject, static _ => "it cannot be reached from here"))
        {
            yield return skipped;
        }
    }

    // kubeadm names each peer certificate after its machine, and older releases allow only one name. The name of a
    // lone member would lock out those that join later.
    private static Remedy Restrict(ClusterView cluster) =>
        cluster.Members.Select(static one => one.PeerPort?.Certificate?.Subject).Distinct().ToList() is [{ } subject]
        && cluster.Members.Count > 1
            ? new($"All peer certificates are for {subject}. Set --peer-cert-allowed-cn to that common name, and "
                + "restart one member at a time.")
            : new("Give the peers a CA of their own. All members must trust both CAs before the first one changes.");

    private static bool IsOfMember(SeenCertificate own, ClusterView cluster) => cluster.Members
        .SelectMany(static one => new[] { one.PeerPort?.Certificate, one.Seen?.Certificate })
        .Any(sent => sent?.Subject == own.Subject);

    private static Finding Found(List<MemberView> members, Severity severity, string fault, Remedy[] next) => new(
        "open-peer-port", severity, $"The peer port of {Phrases.List(members)} {fault}.")
    {
        Evidence = [.. members.Select(static one => $"{one.PeerPort?.Url} listed the members for this client.")],
        Consequence = "Whoever may use that port can act as a member, and so read and change all data. Users and "
            + "roles do not protect it.",
        Next = next,
    };
}
