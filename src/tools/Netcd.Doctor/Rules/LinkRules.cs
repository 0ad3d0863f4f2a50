using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Doctor.Witnesses;

namespace Netcd.Doctor.Rules;

/// <summary>Whether all members reach each other. A cluster works without that until its leader fails.</summary>
internal static class LinkRules
{
    public static IEnumerable<RuleResult> StaleUrls(ClusterView cluster)
    {
        var stale = cluster.Members.Where(one => IsStale(cluster, one)).ToList();
        if (stale.Count == 0)
        {
            yield break;
        }

        yield return new Finding(
            "peer-url",
            cluster.HasLostQuorum ? Severity.Critical
                : stale.TrueForAll(one => MayBeHidden(cluster, one)) ? Severity.Note
                : Severity.Warning,
            stale.TrueForAll(static one => one.PeerPort?.Failure?.Text == "no such host")
                ? $"The host in the peer URL of {Phrases.List(stale)} does not resolve."
                : Phrases.Subject(stale, "runs, but not at its peer URL", "run, but not at their peer URLs")
                    + " in the list of members.")
        {
            Evidence =
            [
                .. stale.Select(static one => $"{one} answers at {one.UnlistedPeerPort?.Url ?? one.Endpoint}, but "
                    + $"{one.PeerPort?.Url}: {one.PeerPort?.Failure?.Text}."),
                .. Missing(cluster).Select(Describe),
                .. WitnessRules.Quotes(cluster, stale),
            ],
            Consequence = "The others cannot connect to such a member, or send it a snapshot. So no member can join "
                + "through it, and two of them may elect no leader.",
            Next =
            [
                new(
                    "Check --listen-peer-urls, and the names in DNS. If only this machine cannot use those URLs, "
                    + "nothing is wrong."),
                .. cluster.HasQuorum
                    ? []
                    : new[] { new Remedy("To get a quorum, make the listed peer URLs work again.") },
                .. stale.Select(one => new Remedy(
                    $"If {one} has moved, write its new peer URL into the list.",
                    cluster.Etcdctl($"member update {CommandText.Quote(one.Id)} --peer-urls=PEER_URL"))),
            ],
        };
    }

    public static IEnumerable<RuleResult> MissingLinks(ClusterView cluster)
    {
        var missing = Missing(cluster)
            .Where(link => !IsStale(cluster, link.One.Member) && !IsStale(cluster, link.Other.Member)).ToList();
        if (missing is [var (one, other), ..])
        {
            yield return new Finding(
                "missing-link", Severity.Warning, $"{one} and {other} reach the leader, but not each other.")
            {
                Evidence = [.. missing.Select(Describe), .. WitnessRules.Quotes(cluster, one.Member, other.Member)],
                Consequence = "If the leader fails, they may not be able to elect another.",
                Next = QuorumRules.CheckPeers(cluster, [one.Member, other.Member]),
            };
        }
    }

    /// <summary>Evidence about members that do not hear each other, and whose peer ports are silent.</summary>
    public static IEnumerable<string> Blocked(IReadOnlyList<AnsweringMember> members) => members
        .Where(one => one.Member.PeerPort?.Failure?.Kind == FailureKind.Silent
            && !members.Any(peer => one.BytesFrom(peer.Member) > 0))
        .Select(static one => $"{one} answers clients, but not at {one.Member.PeerPort?.Url}, as when a firewall drops "
            + "what comes to that port.");

    private static string Describe((AnsweringMember One, AnsweringMember Other) link) =>
        $"{link.One} and {link.Other} have no connection to each other.";

    // The peer ports may be on a network that the observer cannot use, so one failure alone says nothing. A member that
    // answers at the URL that it advertises is at least not behind a tunnel.
    private static bool IsStale(ClusterView cluster, MemberView member) =>
        cluster.Members.Count == 1
        ? member.Status is not null && member.PeerPort?.Failure?.Kind is { } failure
            && (failure is FailureKind.Refused or FailureKind.NoRoute
                || (failure == FailureKind.Silent && !MayBeHidden(cluster, member)))
        : member.PeerPort?.Failure?.Kind is FailureKind.Refused or FailureKind.NoRoute
        && (member.Status is null
            ? member.UnlistedPeerPort is not null && !cluster.PeersHear(member)
            : (cluster.Members.Any(static one => one.PeerPort is { Failure: null } or { Certificate: not null })
                    && !HasLinkToLike(cluster, member))
                || ((!member.Status.HasLeader || Missing(cluster).Any(link => Joins(link, member)))
                    && member.Listed.ClientUrls.Select(EndpointText.Address)
                        .Contains(EndpointText.Address(member.Endpoint))));

    // A container may publish only its client port, and have a name that only other containers resolve.
    private static bool MayBeHidden(ClusterView cluster, MemberView member) =>
        cluster is { Members.Count: 1, Local: null }
        && (member.UnlistedPeerPort is null || member.PeerPort?.Failure?.Text == "no such host");

    // If two members whose ports both fail are connected, at least one of the ports works for members.
    private static bool HasLinkToLike(ClusterView cluster, MemberView member) => cluster.Answering.Any(
        one => one.Member.PeerPort?.Failure?.Kind is FailureKind.Refused or FailureKind.NoRoute
            && one.Pages.Count > 0 && one.Pages.All(page => page.ActivePeers().Contains(member.Id)));

    private static bool Joins((AnsweringMember One, AnsweringMember Other) link, MemberView member) =>
        link.One.Member == member || link.Other.Member == member;

    private static IEnumerable<(AnsweringMember One, AnsweringMember Other)> Missing(ClusterView cluster) =>
        from first in cluster.Answering.Index()
        from other in cluster.Answering.Skip(first.Index + 1)
        where Lacks(first.Item, other) && Lacks(other, first.Item)
        select (first.Item, other);

    private static bool Lacks(AnsweringMember member, AnsweringMember peer) =>
        member is { Pages.Count: > 1, Member.HasQuorum: true } && member.Pages.All(
            page => page.ActivePeers().Any() && !page.ActivePeers().Contains(peer.Id));
}
