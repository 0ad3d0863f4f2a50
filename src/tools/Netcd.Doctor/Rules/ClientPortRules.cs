using System.Net;
using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Settings that stop other clients, although <c>etcdctl</c> works.</summary>
internal static class ClientPortRules
{
    public static IEnumerable<RuleResult> LocalUrls(ClusterView cluster)
    {
        var hosts = cluster.Members.SelectMany(static one => one.Listed.PeerUrls.Take(1)).Where(one => !IsLocal(one));

        // Ports that are mapped to one machine, as with Docker, lead to each member at its own URL.
        var local = cluster.Members.Where(one => one.Listed.ClientUrls is [_, ..] urls && urls.All(IsLocal)
            && (one.SharesUrls || one == cluster.Local
                || !urls.Select(EndpointText.Address).Contains(EndpointText.Address(one.Endpoint)))).ToList();
        if (local.Count > 0 && hosts.Select(EndpointText.Host).Distinct(StringComparer.Ordinal).Count() > 1)
        {
            yield return new Finding(
                "client-url",
                Severity.Warning,
                $"{Phrases.Subject(local, "advertises", "advertise")} no address that other machines can use.")
            {
                Evidence =
                [
                    .. local.Select(static one => $"{one} advertises {Phrases.List(one.Listed.ClientUrls)}, which "
                        + "leads each client to its own machine."),
                ],
                Consequence = "Clients that follow the list of members, such as Patroni or etcdctl --cluster, fail.",
                Next = [new("Give --advertise-client-urls the machine's address, and restart one member at a time.")],
            };
        }
    }

    public static IEnumerable<RuleResult> Gateway(ClusterView cluster)
    {
        const string Consequence = "Clients that use JSON over HTTP, such as Patroni, fail. Kubernetes uses gRPC.";
        var broken = cluster.Answering.Where(static one => one is { Seen.GatewayStatus: 503, Member.HasQuorum: true })
            .ToList();
        if (broken.Count > 0)
        {
            var isForServers = broken.Exists(static one => one.Seen.Certificate is { IsForClients: false });
            yield return new Finding("gateway", Severity.Warning, $"The JSON gateway of {Phrases.List(broken)} fails.")
            {
                Evidence =
                [
                    "It answers with HTTP status 503, although the same call works over gRPC.",
                    "Go's etcd connects to itself for that, and shows its own --cert-file as a client."
                    + (isForServers ? " That certificate lacks the extended key usage clientAuth." : ""),
                ],
                Consequence = Consequence,
                Next =
                [
                    new("Give the member a certificate for servers and clients, from a CA in its --trusted-ca-file."),
                    Advice.ReadLog(Phrases.List(broken)),
                ],
            };
        }

        // Many clusters need no gateway, and a configuration file turns it off by default.
        if (cluster.Answering.Where(static one => one.Seen.GatewayStatus == 404).ToList() is [_, ..] off)
        {
            yield return new Finding("gateway", Severity.Note, $"The JSON gateway of {Phrases.List(off)} is off.")
            {
                Evidence = ["A call under /v3/ gets HTTP status 404."],
                Consequence = Consequence,
                Next = [new("If you have such clients, set enable-grpc-gateway, and restart one member at a time.")],
            };
        }
    }

    private static bool IsLocal(string url) => IPAddress.TryParse(EndpointText.Host(url), out var address)
        && (IPAddress.IsLoopback(address) || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
}
