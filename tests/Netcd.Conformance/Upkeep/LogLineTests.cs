using System.Text;
using System.Text.Json;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Upkeep;

/// <summary>
/// Log lines for which operators, dashboards and scripts search. Both programs receive the same requests.
/// </summary>
public sealed class LogLineTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // The messages, and the fields whose values must also be equal.
    private static readonly (string Message, string[] Equal)[] Searched =
    [
        ("starting an etcd server", ["name", "snapshot-catchup-entries", "quota-backend-bytes", "max-request-bytes", "pre-vote"]),
        ("now serving peer/client/metrics", []),
        ("set initial cluster version", ["cluster-version"]),
        ("published local member to cluster through raft", []),
        ("ready to serve client requests", []),
        ("added member", ["added-peer-is-learner"]),
        ("removed member", ["removed-remote-peer-is-learner"]),
        ("finished scheduled compaction", ["compact-revision", "hash"]),
        ("defragmenting", []),
        ("finished defragmenting directory", []),
        ("alarm raised", ["alarm", "from"]),
        ("alarm disarmed", ["alarm", "from"]),
        ("serving /health false due to an alarm", ["alarm"]),
        ("/health error", ["output", "status-code"]),
        ("Health check error", ["path", "reason", "status-code"]),
        ("some health checks cannot be excluded", ["missing-health-checks"]),
        ("request cluster ID mismatch", ["remote-peer-server-name", "remote-peer-server-version", "remote-peer-cluster-id"]),
        ("failed to check version compatibility", ["remote-peer-server-name", "remote-peer-server-version"]),
        ("received signal; shutting down", ["signal"]),
        ("closing etcd server", ["name"]),
        ("closed etcd server", ["name"]),
    ];

    // Fields about things that netcd does not have or handles differently.
    private static readonly string[] GoOnly =
        ["git-sha", "local-member-attributes", "request-path", "cluster-id", "publish-timeout"];

    [Fact]
    public async Task Well_known_log_lines_have_etcds_texts_and_fields()
    {
        // The IDs of member and cluster depend on the ports.
        var (clientPort, peerPort, away) = (FreePorts.Take(), FreePorts.Take(), FreePorts.Take());
        var expected = await LinesOfAsync(ServerKind.Go, clientPort, peerPort, away);
        var given = await LinesOfAsync(ServerKind.Netcd, clientPort, peerPort, away);
        var problems = new StringBuilder();
        foreach (var (message, equal) in Searched)
        {
            var go = expected.Last(line => Text(line, "msg") == message);
            if (!given.Any(line => Text(line, "msg") == message))
            {
                problems.Append($"{message}: missing\n");
                continue;
            }

            var ours = given.Last(line => Text(line, "msg") == message);
            var missing = go.EnumerateObject().Select(static field => field.Name).Except(GoOnly)
                .Where(name => name is not ("caller" or "stacktrace" or "logger") && !ours.TryGetProperty(name, out _));
            problems.AppendJoin("", missing.Select(name => $"{message}: no {name}\n"));
            problems.AppendJoin("", equal.Append("level").Where(name => Text(go, name) != Text(ours, name))
                .Select(name => $"{message}: {name} is {Text(ours, name)} instead of {Text(go, name)}\n"));
        }

        Assert.Equal("", problems.ToString());

        // The text contains the IDs.
        var elected = expected.Select(static line => Text(line, "msg"))
            .Single(static message => message.Contains("elected leader", StringComparison.Ordinal));
        Assert.Contains(elected, given.Select(static line => Text(line, "msg")));
    }

    [Theory]
    [InlineData("exceeded recommended request limit", "--max-request-bytes=20000000")]
    [InlineData("quota exceeds the maximum value", "--quota-backend-bytes=10000000000")]
    [InlineData(
        "scheme is HTTP while --peer-client-cert-auth is enabled; ignoring client cert auth for this URL",
        "--peer-client-cert-auth")]
    [InlineData("rejecting HTTP request to prevent DNS rebinding attacks", "--host-whitelist=other")]
    public async Task Netcd_logs_the_same_warnings_about_settings_as_etcd(string message, string flag)
    {
        var (clientPort, peerPort) = (FreePorts.Take(), FreePorts.Take());
        var lines = new List<string>();
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            using var directory = new TemporaryDirectory();
            await using var server = await EtcdServer.StartAsync(
                kind, directory.File("data"), clientPort, peerPort, flag);
            using var http = new HttpClient();
            using var answer = await http.GetAsync($"{server.ClientUrl}/version");
            await server.StopAsync();
            var line = Lines(server.Log).Last(line => Text(line, "msg") == message);
            lines.Add(string.Join(' ', line.EnumerateObject()
                .Where(static field => field.Name is not ("ts" or "caller" or "quota-name"))));
        }

        Assert.Equal(lines[0], lines[1]);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Level_warn_omits_info_lines(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var server = EtcdServer.Launch(kind, url, Arguments(url, directory.File("data"), "--log-level=warn"));
        using (var http = new HttpClient())
        {
            await Eventually.UntilAsync("the member is not healthy", () => IsHealthyAsync(http, url), Patience);
        }

        await server.StopAsync();
        Assert.NotEmpty(Lines(server.Log));
        Assert.DoesNotContain("\"level\":\"info\"", server.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Log_times_are_local(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var server = EtcdServer.LaunchUnder(
            ["env", "TZ=Asia/Kolkata"], kind, url, Arguments(url, directory.File("data")));
        await server.WaitReadyAsync();
        Assert.All(Lines(server.Log), line => Assert.EndsWith("+0530", Text(line, "ts"), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Log_times_of_the_tools_are_local(ServerKind kind)
    {
        var program = kind == ServerKind.Go ? Programs.GoEtcdctl : Programs.NetcdCtl;
        var result = await ProcessRunner.RunAsync(
            program,
            [$"--endpoints=127.0.0.1:{FreePorts.Take()}", "--command-timeout=100ms", "get", "a"],
            environment: new Dictionary<string, string>(StringComparer.Ordinal) { ["TZ"] = "Asia/Kolkata" });
        Assert.EndsWith("+0530", Text(Lines(result.Error)[0], "ts"), StringComparison.Ordinal);
    }

    private static async Task<bool> IsHealthyAsync(HttpClient http, string url)
    {
        try
        {
            using var answer = await http.GetAsync($"{url}/health");
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private static string[] Arguments(string url, string data, params string[] more)
    {
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        return
        [
            .. StartFlags.Of("m1", data, url, peer), .. more,
        ];
    }

    private static async Task<List<JsonElement>> LinesOfAsync(ServerKind kind, int clientPort, int peerPort, int away)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"), clientPort, peerPort);
        using var client = new V3Client(server.ClientUrl);
        foreach (var value in new[] { "1", "2", "3" })
        {
            await client.PutAsync("a", value);
        }

        await client.CompactAsync(3, physical: true);
        await client.DefragmentAsync();
        await ChangeMembersAsync(client, $"http://127.0.0.1:{away}");
        await RaiseAlarmAsync(client, server.ClientUrl);
        await AskAsStrangerAsync($"http://127.0.0.1:{peerPort}");

        // The answer may arrive before the program has written the line.
        await server.WaitForLogAsync("failed to check version compatibility", Patience);
        await server.StopAsync();
        return Lines(server.Log);
    }

    private static async Task ChangeMembersAsync(V3Client client, string peerUrl)
    {
        var added = await client.CallAsync(
            "/etcdserverpb.Cluster/MemberAdd",
            new MemberAddRequest { PeerURLs = { peerUrl }, IsLearner = true },
            MemberAddResponse.Parser);
        await client.CallAsync(
            "/etcdserverpb.Cluster/MemberRemove",
            new MemberRemoveRequest { ID = added.Member.ID },
            MemberRemoveResponse.Parser);
    }

    private static async Task RaiseAlarmAsync(V3Client client, string url)
    {
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = 0x1a, Alarm = AlarmType.Corrupt,
        };
        await client.AlarmAsync(alarm);
        using var http = new HttpClient();
        foreach (var path in new[] { "/health", "/readyz/data_corruption", "/livez?exclude=nothing" })
        {
            using var answer = await http.GetAsync(url + path);
        }

        alarm.Action = AlarmRequest.Types.AlarmAction.Deactivate;
        await client.AlarmAsync(alarm);
    }

    // Sends requests as a member of another cluster that was configured with this address, and as a much too old one.
    private static async Task AskAsStrangerAsync(string url)
    {
        using var http = new HttpClient();
        foreach (var version in new[] { "3.5.0", "2.0.0" })
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{url}/raft") { Content = new ByteArrayContent([]) };
            request.Headers.Add("X-Etcd-Cluster-ID", "1b");
            request.Headers.Add("X-Server-From", "7");
            request.Headers.Add("X-Server-Version", version);
            request.Headers.Add("X-Min-Cluster-Version", version);
            using var answer = await http.SendAsync(request);
            Assert.Equal(412, (int)answer.StatusCode);
        }
    }

    private static List<JsonElement> Lines(string log) =>
    [
        .. log.Split('\n').Where(static line => line.StartsWith('{'))
            .Select(static line => JsonSerializer.Deserialize<JsonElement>(line)),
    ];

    private static string Text(JsonElement line, string name) =>
        line.TryGetProperty(name, out var value) ? value.ToString() : "";
}
