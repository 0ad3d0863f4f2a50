using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;

namespace Netcd.Conformance.States;

/// <summary>Looks at a member as each column of the table does, and answers in the words of its cells.</summary>
internal sealed class Onlooker(StateStage stage, string line)
{
    // A busy machine must not look like a member that lets its clients wait.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(3);

    private EtcdServer Server => stage.Member.Server;

    public static async Task<bool> ConnectsAsync(string url)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        return await Record.ExceptionAsync(() => socket.ConnectAsync(IPAddress.Loopback, new Uri(url).Port)) is null;
    }

    /// <summary>Returns what a function makes of the answer, or why there is none.</summary>
    public static async Task<string> AskAsync(
        HttpRequestMessage request, bool expectsWait, Func<HttpResponseMessage, string, string>? read = null)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = expectsWait ? Wait : Patience };
        try
        {
            using var response = await http.SendAsync(request);
            return read?.Invoke(response, await response.Content.ReadAsStringAsync()) ?? $"{(int)response.StatusCode}";
        }
        catch (TaskCanceledException)
        {
            return "waits";
        }
        catch (HttpRequestException problem)
        {
            return problem.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? "closed" : "reset";
        }
        finally
        {
            request.Dispose();
        }
    }

    public static Task<string> GetAsync(string url, bool expectsWait = false, Func<HttpResponseMessage, string, string>? read = null) =>
        AskAsync(new HttpRequestMessage(HttpMethod.Get, url), expectsWait, read);

    public async Task<string> LookAsync(string column, bool expectsWait) => column switch
    {
        "TCP" => await ConnectsAsync(stage.Member.ClientUrl) ? "open" : "closed",
        "gRPC" => await AskAsync(GrpcRead(), expectsWait, static (response, _) =>
            response.Headers.Concat(response.TrailingHeaders).Where(static one => one.Key == "grpc-status")
                .Select(static one => $"{Enum.Parse<StatusCode>(one.Value.Single())}").SingleOrDefault($"HTTP {(int)response.StatusCode}")),
        "gateway" => await AskAsync(GatewayRead(), expectsWait),
        "peers" => await GetAsync($"{stage.Member.PeerUrl}/members/leader-priority", expectsWait, StandingOf),
        "systemd" => Server.HasExited ? await ExitAsync() is "0" or "SIGTERM" ? "stays down" : "restarts" : Notified(),
        "log" => Level(),
        "exit" => Server.HasExited ? await ExitAsync() : "runs",
        "/health" or "/health?serializable=true" => await HealthAsync(column),
        _ => await GetAsync(stage.MetricsUrl + column),
    };

    // etcd lacks the route, and counts because it answers.
    private static string StandingOf(HttpResponseMessage response, string text) => ((int)response.StatusCode, text.Split(' ').Last(static word => word != "confirmed")) switch
    {
        (404, _) or (200, "ready" or "declines") => "counts",
        (200, "unfit") => "unfit",
        (200, "quarantined") => "no copy",
        var (status, _) => $"{status}",
    };

    private async Task<string> HealthAsync(string page)
    {
        var excluding = $"{page}{(page.Contains('?', StringComparison.Ordinal) ? '&' : '?')}exclude=NOSPACE";
        return string.Join(" or ", (await Task.WhenAll(GetAsync(stage.MetricsUrl + page), GetAsync(stage.MetricsUrl + excluding))).Distinct());
    }

    private HttpRequestMessage GrpcRead() => new(HttpMethod.Post, $"{stage.Member.ClientUrl}/etcdserverpb.KV/Range")
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Headers = { { "te", "trailers" }, { "hasleader", "true" } },
        Content = new ByteArrayContent([0, 0, 0, 0, 3, 0x0A, 1, (byte)'k']) { Headers = { { "Content-Type", "application/grpc" } } },
    };

    private HttpRequestMessage GatewayRead() => new(HttpMethod.Post, $"{stage.Member.ClientUrl}/v3/kv/range")
    {
        Headers = { { "Grpc-Metadata-hasleader", "true" } },
        Content = new StringContent("""{"key":"aw=="}"""),
    };

    private async Task<string> ExitAsync() => await Server.WaitForExitAsync() is var code && code == 128 + 15 ? "SIGTERM" : $"{code}";

    private string Notified()
    {
        var message = new byte[100];
        return stage.Notifications.Available == 0 ? "starting"
            : Encoding.ASCII.GetString(message, 0, stage.Notifications.Receive(message)) is var text && text == "READY=1" ? "ready" : text;
    }

    // No line may be worse than the state's own, which operators are paged for.
    private string Level()
    {
        var lines = Server.Log.Split('\n').Where(static one => one.StartsWith('{')).ToList();
        var levels = lines.Select(static one => JsonNode.Parse(one)!["level"]!.GetValue<string>()).ToList();
        return levels.LastOrDefault(static level => level is "fatal" or "panic") is { } worst && lines.Exists(Has) ? worst
            : lines.FindLastIndex(Has) is >= 0 and var at ? levels[at]
            : "no such line";

        bool Has(string one) => one.Contains(line, StringComparison.Ordinal);
    }
}
