using System.Net.Sockets;
using System.Text.Json;
using Netcd.Doctor.Survivors;

namespace Netcd.Commands.Files;

/// <summary>What the peer ports of other members tell to somebody who has no peer's certificate.</summary>
internal static class PeerPorts
{
    private const int ListBytesMax = 1 << 20;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    public static async Task<bool> AcceptsAsync(string peerUrl)
    {
        using var limit = new CancellationTokenSource(TimeLimit);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (!Uri.TryCreate(peerUrl, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            {
                return false;
            }

            await socket.ConnectAsync(url.IdnHost, url.Port, limit.Token);
            return true;
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException or ArgumentException)
        {
            return false;
        }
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
}
