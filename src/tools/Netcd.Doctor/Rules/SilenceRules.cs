using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Why a member does not answer, as far as its other ports and its peers tell.</summary>
internal static class SilenceRules
{
    // A member keeps this many descriptors for its files and peers, and lets further clients wait.
    private const int ReservedDescriptors = 150;

    // Answers to ten heartbeats a second have over 200 bytes. A member that only tries to publish its name sends less.
    private const double HeartbeatBytesPerSecondMin = 100;

    /// <summary>Whether a rule reports why the member is silent, so that no other needs to.</summary>
    public static bool Explains(ClusterView cluster, MemberView member) =>
        Stranger(cluster, member) is not null || LacksDescriptors(cluster, member) || DamageRules.IsQuarantined(member)
        || cluster.Witnesses.Any(one => one.Waits && one.Member == member);

    public static IEnumerable<RuleResult> ForeignMembers(ClusterView cluster) =>
        from member in cluster.Members
        let evidence = Stranger(cluster, member)
        where evidence is not null
        select new Finding(
            "foreign-member",
            cluster.HasQuorum ? Severity.Warning : Severity.Critical,
            $"A member with another cluster ID runs in the place of {member}.")
        {
            Evidence =
            [
                evidence,
                "That happens after a restore on one machine, or a start on an empty directory with other founders or "
                + "another --initial-cluster-token.",
            ],
            Consequence = $"The members refuse each other, so {member} counts as failed.",
            Next =
            [
                new($"If {member} got a wrong --data-dir, or its disk is not mounted, correct that, and restart it."),
                .. cluster.HasQuorum
                    ? Advice.Replace(cluster, [member], "Otherwise keep a copy of its directory. Then")
                    : [new("Otherwise find out which members can go on. It shows its plan first.",
                        cluster.Commands.Etcdctl("recover"))],
            ],
        };

    public static IEnumerable<RuleResult> Descriptors(ClusterView cluster) =>
        from member in cluster.Members
        where LacksDescriptors(cluster, member)
        select new Finding(
            "open-files",
            cluster.Answering.Count > 0 ? Severity.Warning : Severity.Critical,
            member.NearbyPage is null
                ? $"{member} works for its peers, but takes no new client, as when it has no file descriptors left."
                : $"{member} has no file descriptors left for new clients.")
        {
            Evidence =
            [
                $"Connections to {member.Endpoint} are opened, but get no answer.",
                member.NearbyPage is { } page
                    ? $"It uses {Phrases.Number(page.Value(MetricNames.OpenFiles) ?? 0)} of "
                        + $"{Phrases.Number(page.Value(MetricNames.OpenFilesMax) ?? 0)} descriptors, and keeps "
                        + $"{ReservedDescriptors} for files and peers."
                    : "It answers the leader. A member that has just started does the same until it has caught up.",
            ],
            Consequence = "New clients wait. Those that are connected go on working.",
            Next = LoadRules.FindLeak(member),
        };

    // A foreign member that serves clients is reported as a second cluster.
    private static string? Stranger(ClusterView cluster, MemberView member)
    {
        if (member.Status is not null || member.Seen is { Statuses.Count: > 0 } || cluster.ClusterId.Length == 0)
        {
            return null;
        }

        var addresses = member.Listed.PeerUrls.Select(EndpointText.Address).ToList();
        return cluster.Observations.PeerPorts.FirstOrDefault(port => port.ClusterId.Length > 0
            && port.ClusterId != cluster.ClusterId && addresses.Contains(EndpointText.Address(port.Url))) is { } foreign
            ? $"{foreign.Url} answers for cluster {foreign.ClusterId}, but this is cluster {cluster.ClusterId}."
            : null;
    }

    private static bool LacksDescriptors(ClusterView cluster, MemberView member) =>
        member is { Status: null, Report: null or { Reason: "" }, Seen: { Connects: true, Statuses: [], Metrics: [] } }
        && (member.NearbyPage is { } page
            ? page.Value(MetricNames.OpenFiles) >= page.Value(MetricNames.OpenFilesMax) - ReservedDescriptors
            : HeartbeatBytes(cluster, member) >= HeartbeatBytesPerSecondMin);

    // The leader hears from every member, and every member from the leader.
    private static double? HeartbeatBytes(ClusterView cluster, MemberView member) => cluster.Answering
        .Where(static one => one.Member.HasQuorum && one.Pages.Count > 1)
        .Max(one => one.BytesFrom(member) / (one.Pages[^1].At - one.Pages[0].At));
}
