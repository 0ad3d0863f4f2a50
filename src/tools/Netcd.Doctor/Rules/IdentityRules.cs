using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Whether the members agree on which cluster they form.</summary>
internal static class IdentityRules
{
    public static IEnumerable<RuleResult> DifferentClusters(ClusterView cluster)
    {
        var clusters = cluster.Observations.Endpoints
            .Where(static one => one.Statuses is [.., { ClusterId.Length: > 0 }])
            .GroupBy(static one => one.Statuses[^1].ClusterId, StringComparer.Ordinal).ToList();
        if (clusters.Count < 2)
        {
            yield break;
        }

        yield return new Finding(
            "different-clusters", Severity.Critical, $"The endpoints belong to {clusters.Count} different clusters.")
        {
            Evidence =
            [
                .. clusters.Select(static group =>
                    $"Cluster {group.Key} answers at {Phrases.List(group.Select(static one => one.Endpoint))}, "
                    + $"at revision {group.Max(static one => one.Statuses[^1].Revision)}."),
            ],
            Consequence = "A client that uses these endpoints sees different keys from one request to the next.",
            Next =
            [
                new("If an endpoint is wrong, correct it here and in every client."),
                .. clusters.Select(group => new Remedy(
                    $"If the members should be one cluster, first save cluster {group.Key}.",
                    cluster.Commands.SaveSnapshot(
                        $"{group.Key}-{group.First().Statuses[^1].Revision}.db", group.First().Endpoint))),
                new("Keep the cluster with the right keys. Add the other members to it, on empty data directories."),
            ],
        };
        yield return new SkippedCheck("the other clusters", $"only cluster {cluster.ClusterId} was examined");
    }

    public static IEnumerable<RuleResult> DifferentVoters(ClusterView cluster)
    {
        // A change of members reaches them at different moments, so only a list that stayed the same counts.
        var lists = cluster.Observations.Endpoints
            .Where(one => one is { MemberLists.Count: > 0, Statuses: [.., var last] }
                && last.ClusterId == cluster.ClusterId)
            .Where(static one => VotersOf(one.MemberLists[0]) == VotersOf(one.MemberLists[^1]))
            .DistinctBy(static one => one.Statuses[^1].MemberId, StringComparer.Ordinal)
            .GroupBy(static one => VotersOf(one.MemberLists[^1]), StringComparer.Ordinal).ToList();
        if (lists.Count < 2)
        {
            yield break;
        }

        var stale = lists.Where(static list => list.All(static one => one.QuorumReads?.Works() != true)).ToList();
        var isSplit = lists.Count - stale.Count > 1;
        var wrong = lists.Count - stale.Count == 1
            ? $"{Phrases.List(stale.SelectMany(static list => list).Select(static one => one.Endpoint))}, which has "
                + "no quorum"
            : "the members whose list is wrong";
        yield return new Finding(
            "different-voters",
            isSplit ? Severity.Critical : Severity.Warning,
            isSplit
                ? "The members list different voters, and each side has a quorum."
                : "The members list different voters.")
        {
            Evidence =
            [
                .. lists.Select(static list =>
                    $"{Phrases.Subject([.. list.Select(static one => one.Endpoint)], "lists", "list")} "
                    + $"{Names(list.First().MemberLists[^1])}, "
                    + $"at revision {list.Max(static one => one.Statuses[^1].Revision)}."),
            ],
            Consequence = isSplit
                ? "Each side accepts writes that the other never sees. A start with --force-new-cluster can cause this."
                : "A member has missed a change of members. If its side forms a quorum, the data splits.",
            Next =
            [
                .. lists.Select(list => new Remedy(
                    $"Save the data of {list.First().Endpoint}.",
                    Advice.Snapshot(cluster, list.First()))),
                new Remedy(
                    $"Stop {wrong}. A member that you still need must be added again, on an empty data directory.")
                    .Stops(cluster.ClusterId, lists.Count - stale.Count == 1 ? stale.SelectMany(Own) : []),
            ],
        };
    }

    private static IEnumerable<ListedMember> Own(IEnumerable<EndpointObservation> seen) =>
        seen.SelectMany(static one => one.MemberLists[^1].Where(member => member.Id == one.Statuses[^1].MemberId));

    private static string Names(IReadOnlyList<ListedMember> list) => Phrases.List(
        list.Where(static one => !one.IsLearner).Select(static one => one.Name.Length > 0 ? one.Name : one.Id)
            .Order(StringComparer.Ordinal));

    private static string VotersOf(IReadOnlyList<ListedMember> list) => string.Join(
        ',', list.Where(static one => !one.IsLearner).Select(static one => one.Id).Order(StringComparer.Ordinal));
}
