using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Names the clients that members of netcd have listed.</summary>
internal static class ClientFacts
{
    private const int NamedMax = 3;

    // Probes and the console stay below this.
    private const double RequestsMin = 3;

    public static IEnumerable<string> Busiest(ClusterView cluster) => All(cluster, static seen => seen.Clients)
        .Where(static one => one.Client.Requests >= RequestsMin)
        .OrderByDescending(static one => one.Client.Requests).Take(NamedMax)
        .Select(static (one, index) => $"{(index == 0 ? "busiest client" : "next")}: {one.Client} on {one.Member}, "
            + $"{Phrases.Number(one.Client.Requests)} requests and {Phrases.Count(one.Client.Writes, "write")} a second"
            + (one.Client.ClosedConnections > 1 ? ", with new connections" : ""));

    public static IEnumerable<string> BusiestWriter(ClusterView cluster) => All(cluster, static seen => seen.Writers)
        .Where(static one => one.Client.Writes >= 1).OrderByDescending(static one => one.Client.Writes).Take(1)
        .Select(static one => $"The client with the most writes is {one.Client} on {one.Member}, with "
            + $"{Phrases.Number(one.Client.Writes)} a second.");

    public static IEnumerable<string> Slowest(AnsweringMember member) => (member.Seen.Laggards ?? [])
        .Where(static one => one.Lag > 0).OrderByDescending(static one => one.Lag).Take(NamedMax)
        .Select(static one => $"{one} is {Phrases.Count(one.Lag, "revision")} behind.");

    private static IEnumerable<(AnsweringMember Member, SeenClient Client)> All(
        ClusterView cluster, Func<EndpointObservation, IReadOnlyList<SeenClient>?> list) =>
        cluster.Answering.SelectMany(member => (list(member.Seen) ?? []).Select(client => (member, client)));
}
