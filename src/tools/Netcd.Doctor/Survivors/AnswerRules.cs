using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Survivors;

/// <summary>Checks that all answers and files are of one cluster, before anything is concluded from them.</summary>
public static class AnswerRules
{
    /// <summary>Drops the answers of other clusters at the addresses of members that count as lost.</summary>
    public static Observations WithoutStrangers(
        Observations seen, IReadOnlyList<SurvivorLog> logs, IReadOnlyList<string> lost)
    {
        var addresses = seen.Endpoints.SelectMany(static one => one.MemberLists).Concat(logs.Select(one => one.Members))
            .SelectMany(static list => list).Where(one => lost.Contains(one.Name) || lost.Contains(one.Id))
            .SelectMany(static one => one.ClientUrls).Select(EndpointText.Address).ToHashSet(StringComparer.Ordinal);
        var meant = seen.Endpoints.Where(one => !addresses.Contains(EndpointText.Address(one.Endpoint)))
            .Select(ClusterOf).Concat(logs.Select(static one => one.ClusterId)).Except([""]).ToList();
        return meant is [var id]
            ? seen with { Endpoints = [.. seen.Endpoints.Where(one => ClusterOf(one) == id || ClusterOf(one) == "")] }
            : seen;
    }

    /// <summary>Returns null if there is at most one cluster.</summary>
    public static Objection? FindSecondCluster(
        Observations seen, IReadOnlyList<SurvivorLog> logs, RecoveryAdvice advice)
    {
        var clusters = seen.Endpoints.Select(static one => (Id: ClusterOf(one), Place: one.Endpoint))
            .Concat(logs.Select(static one => (Id: one.ClusterId, Place: $"the files of {one.Self}")))
            .Where(static one => one.Id.Length > 0).GroupBy(static one => one.Id, static one => one.Place).ToList();
        if (clusters.Count > 1)
        {
            return new Objection(
                "the endpoints and survivors are of different clusters: "
                + string.Join("; ", clusters.Select(static one => $"{one.Key} has {Phrases.List(one)}")),
                new Remedy(
                    "Give only the endpoints and files of the cluster that you mean. If another cluster answers at the "
                    + "address of one of its members, name that member with --lost."));
        }

        // A recovery keeps the cluster's ID, but none of its members' IDs.
        var working = seen.Endpoints
            .Where(static one => one is { Statuses: [_, ..], MemberLists: [_, ..] } && one.QuorumReads?.Works() == true)
            .OrderByDescending(static one => one.Statuses[^1].Term).ToList();
        var former = working.FindAll(one => !IdsAt(one).Intersect(IdsAt(working[0])).Any());
        return former.Count == 0
            ? null
            : advice.ToTwoClusters(
                [.. working.Except(former).Select(one => one.Endpoint)],
                [.. former.Select(one => one.Endpoint)],
                working[0].Statuses[^1].MemberId);

        static IEnumerable<string> IdsAt(EndpointObservation one) => one.MemberLists[^1].Select(static row => row.Id);
    }

    private static string ClusterOf(EndpointObservation one) => one.Statuses is [.., var last] ? last.ClusterId : "";
}
