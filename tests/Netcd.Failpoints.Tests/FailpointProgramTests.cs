using System.Diagnostics;
using System.Net;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Failpoints.Tests;

/// <summary>Drives the test build as etcd's robustness suite does.</summary>
public sealed class FailpointProgramTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new();
    private readonly string _client = $"http://127.0.0.1:{FreePorts.Take()}";
    private readonly string _gofail = $"127.0.0.1:{FreePorts.Take()}";
    private Process? _member;

    public void Dispose()
    {
        _member?.Kill();
        _member?.WaitForExit();
        _member?.Dispose();
        _http.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_member_sleeps_and_panics_where_it_is_told_to()
    {
        var member = Launch("defragBeforeRename=panic;beforeWritebackBuf=off");
        while (await member.StandardError.ReadLineAsync(TestTimeout.Token()) is { } line
            && !line.Contains("ready to serve client requests", StringComparison.Ordinal))
        {
        }

        var log = member.StandardError.ReadToEndAsync(TestTimeout.Token());
        var list = (await AskAsync(HttpMethod.Get, "")).Text.Split('\n');
        Assert.Contains("defragBeforeRename=panic", list);
        Assert.Contains("raftBeforeSave=", list);
        Assert.Equal(HttpStatusCode.BadRequest, (await AskAsync(HttpMethod.Put, "noSuchPlace", "panic")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await AskAsync(HttpMethod.Put, "raftBeforeSave", "dance")).Status);

        const string Sleep = "sleep(\"400ms\")";
        await PutKeyAsync();
        Assert.Equal(HttpStatusCode.NoContent, (await AskAsync(HttpMethod.Put, "beforeWritebackBuf", Sleep)).Status);
        Assert.Equal(Sleep + "\n", (await AskAsync(HttpMethod.Get, "beforeWritebackBuf")).Text);
        var began = Stopwatch.GetTimestamp();
        await PutKeyAsync();
        Assert.InRange(Stopwatch.GetElapsedTime(began), TimeSpan.FromMilliseconds(400), TimeSpan.MaxValue);
        Assert.Equal("1", (await AskAsync(HttpMethod.Get, "beforeWritebackBuf/count")).Text);
        Assert.Equal(HttpStatusCode.NoContent, (await AskAsync(HttpMethod.Delete, "beforeWritebackBuf")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await AskAsync(HttpMethod.Delete, "beforeWritebackBuf")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await AskAsync(HttpMethod.Get, "beforeWritebackBuf")).Status);

        await Assert.ThrowsAsync<HttpRequestException>(() => CallAsync("maintenance/defragment", "{}"));
        await member.WaitForExitAsync(TestTimeout.Token());
        Assert.Equal(2, member.ExitCode);
        Assert.Contains("failpoint panic: defragBeforeRename", await log, StringComparison.Ordinal);

        // Nothing was cleaned up.
        Assert.Single(Directory.GetFiles(_directory.File("data/member/snap"), "db.tmp*"));
    }

    [Fact]
    public async Task A_member_does_not_start_with_an_unknown_failpoint()
    {
        var member = Launch("noSuchPlace=panic");
        Assert.Contains("noSuchPlace", await member.StandardError.ReadToEndAsync(TestTimeout.Token()), StringComparison.Ordinal);
        await member.WaitForExitAsync(TestTimeout.Token());
        Assert.Equal(1, member.ExitCode);
    }

    private Process Launch(string failpoints)
    {
        // The test build is in the program's own output folder, not in ours.
        var program = Path.Combine(AppContext.BaseDirectory.Replace("Failpoints.Tests/", "Failpoints/", StringComparison.Ordinal), "etcd");
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        string[] arguments =
        [
            .. StartFlags.Of("m1", _directory.File("data"), _client, peer),
        ];
        return _member = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardError = true,
            Environment = { ["GOFAIL_HTTP"] = _gofail, ["GOFAIL_FAILPOINTS"] = failpoints },
        })!;
    }

    private Task PutKeyAsync() => CallAsync("kv/put", """{"key":"YQ=="}""");

    private async Task CallAsync(string method, string json)
    {
        using var body = new StringContent(json);
        using var response = await _http.PostAsync(new Uri($"{_client}/v3/{method}"), body);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    private async Task<(HttpStatusCode Status, string Text)> AskAsync(HttpMethod method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(method, $"http://{_gofail}/{path}");
        request.Content = body is null ? null : new StringContent(body);
        using var response = await _http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
