using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes.Recovery;

/// <summary><c>etcdctl console --allow-write</c>, asked as its pages ask it. A write returns false if the key has changed.</summary>
internal sealed class WritingConsole(Process process, int port) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public static async Task<WritingConsole> StartAsync(string[] flags)
    {
        var port = FreePorts.Take();
        var start = new ProcessStartInfo(Programs.NetcdCtl, [.. flags, "console", "--allow-write", $"--listen=127.0.0.1:{port}"]) { RedirectStandardOutput = true };
        var process = Process.Start(start)!; // Null only with a shell.
        var console = new WritingConsole(process, port);
        try
        {
            var url = new Uri((await process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)))!);
            console._http.BaseAddress = new Uri(url, "/api/");
            console._http.DefaultRequestHeaders.Authorization = new("Bearer", url.Query["?token=".Length..]);
            return console;
        }
        catch
        {
            await console.DisposeAsync();
            throw;
        }
    }

    public async Task<bool> EditAsync(string key, Func<string, string> change)
    {
        var draft = (await AskAsync($"draft?key={key}&reveal=1"))!;
        Assert.StartsWith("kubectl edit is the safer way", $"{draft["note"]}", StringComparison.Ordinal);
        var (query, text) = ($"key={key}&seen={draft["seen"]}", change($"{draft["content"]}"));
        return await AskAsync($"edit-plan?{query}", text) is { } plan && await AskAsync($"edit?{query}&plan={plan["plan"]}", text) is not null;
    }

    public async Task<bool> RevertAsync(string key, string revision)
    {
        var plan = (await AskAsync($"revert-plan?key={key}&rev={revision}"))!;
        var row = Assert.Single(plan["rows"]!.AsArray())!;
        Assert.True($"{row["action"]}" == "revert", $"{row}");
        return (int?)(await AskAsync($"revert?key={key}&rev={revision}&shown={plan["shown"]}", $"{row["id"]}"))?["written"] == 1;
    }

    public async Task<bool> BringBackAsync(string query) =>
        await AskAsync($"restore?{query}&plan={(await AskAsync($"restore-plan?{query}"))!["plan"]}", "") is not null;

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
        FreePorts.Return(port);
    }

    private async Task<JsonNode?> AskAsync(string path, string? body = null)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, path) { Content = body is null ? null : new StringContent(body) };
        using var response = await _http.SendAsync(request);
        var last = JsonNode.Parse((await response.Content.ReadAsStringAsync()).TrimEnd().Split('\n')[^1])!;
        Assert.True($"{last["error"]?["kind"]}" is "" or "conflict" or "changed", $"{path}: {last}");
        return last["answer"];
    }
}
