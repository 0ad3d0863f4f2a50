using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether applications can use the peer port, which checks no users and no roles.</summary>
internal static class PeerPortRules
{
    private const string Subject = "who may use the peer port";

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
                "Use https for the peers, with --peer-client-cert-auth and a CA of their own.");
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
                    "Set --peer-cert-allowed-cn to the common name of the peer certificates, or give the peers a CA "
                    + "of their own.");
        }

        var unreached = cluster.Answering.Where(static one =>
            one.Member.PeerPort is null or { Failure: not null, Certificate: null });
        foreach (var skipped in CoverageRules.Skipped(unreached, Subject, static _ => "it cannot be reached from here"))
        {
            yield return skipped;
        }
    }

    private static bool IsOfMember(SeenCertificate own, ClusterView cluster) => cluster.Members
        .SelectMany(static one => new[] { one.PeerPort?.Certificate, one.Seen?.Certificate })
        .Any(sent => sent?.Subject == own.Subject);

    private static Finding Found(List<MemberView> members, Severity severity, string fault, string cure) => new(
        "open-peer-port", severity, $"The peer port of {Phrases.List(members)} {fault}.")
    {
        Evidence = [.. members.Select(static one => $"{one.PeerPort?.Url} listed the members for this client.")],
        Consequence = "Whoever may use that port can act as a member, and so read and change all data. Users and "
            + "roles do not protect it.",
        Next = [new($"{cure} Restart one member at a time.")],
    };
}
