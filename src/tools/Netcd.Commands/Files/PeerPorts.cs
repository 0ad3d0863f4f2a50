using System.Net.Sockets;
using System.Text.Json;
using Netcd.Doctor.Survivors;

namespace Netcd.Commands.Files;

/// <summary>What the peer ports of other members tell to somebody who has no peer's certificate.</summary>
internal static class PeerPorts
{
    private const int ListBytesMax = 1 << 20;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    // A member that fails at its start, and is restarted again and again, opens its port for a moment each time.
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(700);

    /// <summary>Adds the members whose peer ports are open, and doubts about those out of reach.</summary>
    /// <param name="census">What is known so far.</param>
    /// <param name="gone">The names or IDs of members that are switched off.</param>
    public static async Task<Census> ProbeAsync(Census census, IReadOnlyList<string> gone)
    {
        var found = await Task.WhenAll(census.Members.Where(static one => !one.Runs).Select(async member =>
        {
            // A firewall may refuse the peer port alone. A shared client URL, such as a load balancer's, tells nothing.
            var own = member.Listed.ClientUrls.Except(
                census.Members.Where(one => one != member).SelectMany(static one => one.Listed.ClientUrls));
            var clients = Task.WhenAll(own.Select(ConnectTwiceAsync));
            var peers = await Task.WhenAll(member.Listed.PeerUrls.Select(ConnectTwiceAsync));
            var serves = (await clients).Any(static one => one.IsOpen);
            var doubt = peers.Select(static one => one.Doubt).FirstOrDefault(static one => one.Length > 0)
                ?? (serves ? "only its client port is open" : "");
            return (member.Listed.Id, IsOpen: peers.Any(static one => one.IsOpen), Doubt: doubt);
        }));
        return census.WithRunning([.. found.Where(static one => one.IsOpen).Select(static one => one.Id)]).WithDoubts(
            found.DistinctBy(static one => one.Id).ToDictionary(static one => one.Id, static one => one.Doubt), gone);
    }

    /// <summary>
    /// Whether the port is of the same cluster, and lists none of a survivor's members, as after a recovery. Only a
    /// port without TLS tells.
    /// </summary>
    public static async Task<bool> IsRecoveredAsync(string peerUrl, SurvivorLog log)
    {
        if (!Uri.TryCreate(peerUrl, UriKind.Absolute, out var url) || url.Scheme != "http")
        {
            return false;
        }

        using var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        using var http = new HttpClient(handler) { Timeout = TimeLimit, MaxResponseContentBufferSize = ListBytesMax };
        try
        {
            using var answer = await http.GetAsync(new Uri(url, "/members"));
            using var list = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync());
            var ids = list.RootElement.EnumerateArray().Select(static one => $"{one.GetProperty("id").GetUInt64():x}");
            return answer.Headers.TryGetValues("X-Etcd-Cluster-ID", out var cluster) && cluster.Contains(log.ClusterId)
                && ids.Any() && !ids.Intersect(log.Members.Select(static one => one.Id)).Any();
        }
        catch (Exception problem) when (problem is HttpRequestException or OperationCanceledException or JsonException
            or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return false;
        }
    }

    private static async Task<(bool IsOpen, string Doubt)> ConnectTwiceAsync(string address)
    {
        if (await ConnectAsync(address) is { IsOpen: false } closed)
        {
            return closed;
        }

        await Task.Delay(RetryPause);
        return await ConnectAsync(address);
    }

    // Only a refusal shows that the machine is there, and that the member does not run.
    private static async Task<(bool IsOpen, string Doubt)> ConnectAsync(string address)
    {
        using var limit = new CancellationTokenSource(TimeLimit);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (!Uri.TryCreate(address, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            {
                return (false, "it has no TCP address");
            }

            await socket.ConnectAsync(url.IdnHost, url.Port, limit.Token);
            return (true, "");
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException or ArgumentException)
        {
            return (false, problem switch
            {
                SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "",
                OperationCanceledException => "no answer",
                _ => problem.Message.TrimEnd('.'),
            });
        }
    }
}
