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

    private const double HeavyRequests = 500;
    private const double HeavyBytes = 10_000_000;

    public static IEnumerable<RuleResult> Heavy(ClusterView cluster) => All(cluster, static seen => seen.Clients)
        .Where(static one => one.Client.Requests >= HeavyRequests
            || one.Client.SentBytes + one.Client.ReceivedBytes >= HeavyBytes)
        .OrderByDescending(static one => one.Client.Requests).Take(1)
        .Select(one => new Finding("heavy-client", Severity.Note, $"The client {one.Client} causes much load.")
        {
            Evidence =
            [
                $"Each second, it sends {Phrases.Number(one.Client.Requests)} requests to {one.Member}, and exchanges "
                + $"{Phrases.Bytes(one.Client.SentBytes + one.Client.ReceivedBytes)}.",
            ],
            Consequence = "If other clients find the cluster slow, this may be why.",
            Next = [new("See what the clients do.", cluster.Etcdctl("clients --cluster"))],
        });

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
