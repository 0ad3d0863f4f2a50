using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Upkeep;

/// <summary><c>--access-log</c> of members, and of <c>etcdctl history</c>.</summary>
public sealed class AccessLogFlagTests
{
    [Fact]
    public async Task Each_change_has_a_line_with_its_author_and_without_values_or_passwords()
    {
        using var directory = new TemporaryDirectory();
        var log = directory.File("logs/access.log");
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), $"--access-log={log}", "--bcrypt-cost=4");
        var (anybody, root) = (new Etcdctl(server.ClientUrl), new Etcdctl(server.ClientUrl, "--user=root:SECRET"));
        using var http = new HttpClient();
        using var json = new StringContent("""{"key":"/wo=","value":"U0VDUkVU"}""");
        (await http.PostAsync(new Uri($"{server.ClientUrl}/v3/kv/put"), json)).EnsureSuccessStatusCode();
        await anybody.OkAsync("user", "add", "root:SECRET");
        await anybody.OkAsync("user", "add", "ada:SECRET");
        await anybody.OkAsync("auth", "enable");
        await root.OkAsync("put", "a\nb\u001b[2J", "SECRET");
        await root.OkAsync("get", "a");
        await root.OkAsync("del", "missing");
        await root.OkAsync("user", "list");
        Assert.NotEqual(0, (await anybody.RunAsync("put", "denied", "SECRET", "--user=ada:SECRET")).ExitCode);
        _ = (await root.RunAsync("value(\"x\") = \"SECRET\"\n\nput no SECRET\n\nput x SECRET\ndel missing\nput y SECRET\n\n", ["txn"])).Success;
        await root.OkAsync("del", "x", "z");
        await root.OkAsync("role", "add", "web");
        await root.OkAsync("role", "grant-permission", "web", "read", "/web/", "--prefix");
        await root.OkAsync("user", "grant-role", "ada", "web");
        await root.OkAsync("compact", "3");
        await root.OkAsync("defrag");
        await server.StopAsync();

        Assert.Equal(
            """
            {"method":"Put","change":"put","keyBase64":"/wo=","revision":2}
            {"method":"UserAdd","name":"root"}
            {"method":"UserAdd","name":"ada"}
            {"method":"RoleAdd","name":"root"}
            {"method":"UserGrantRole","name":"root","role":"root"}
            {"method":"AuthEnable"}
            {"user":"root","method":"Put","change":"put","key":"a\nb\u001b[2J","revision":3}
            {"user":"ada","method":"Denied","call":"Put","key":"denied","reason":"etcdserver: permission denied"}
            {"user":"root","method":"Txn","change":"put","key":"x","revision":4}
            {"user":"root","method":"Txn","change":"put","key":"y","revision":4}
            {"user":"root","method":"DeleteRange","change":"delete","key":"x","rangeEnd":"z","deleted":2,"revision":5}
            {"user":"root","method":"RoleAdd","name":"web"}
            {"user":"root","method":"RoleGrantPermission","name":"web","permission":"read","key":"/web/","rangeEnd":"/web0"}
            {"user":"root","method":"UserGrantRole","name":"ada","role":"web"}
            {"user":"root","method":"Compact","compactRevision":3}
            {"user":"root","method":"Defragment","member":"ID"}

            """,
            Regex.Replace(await LinesAsync(log), ".*\"method\":\"Authenticate\".*\n", ""));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(log));
    }

    [Fact]
    public async Task Logins_snapshots_and_denied_changes_have_lines_but_denied_reads_do_not()
    {
        using var directory = new TemporaryDirectory();
        var log = directory.File("access.log");
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), $"--access-log={log}", "--bcrypt-cost=4");
        await using var anybody = new EtcdClient(server.ClientUrl);
        await anybody.Auth.UserAddAsync("root", "SECRET");
        await anybody.Auth.UserGrantRoleAsync("root", "root");
        await anybody.Auth.UserAddAsync("ada", "SECRET");
        await anybody.Auth.EnableAsync();
        EtcdClient As(string user, string password) => new($"{server.ClientUrl};Username={user};Password={password};DialTimeout=60");
        await using EtcdClient root = As("root", "SECRET"), ada = As("ada", "SECRET"), wrong = As("ada", "WRONG"), swapped = As("SECRET", "ada");
        await root.Kv.PutAsync("leased", "SECRET", new PutOptions { Lease = (await root.Leases.GrantAsync(600, 0xab)).ID });
        Func<Task>[] denied =
        [
            () => wrong.LogInAsync(), () => swapped.LogInAsync(), () => anybody.Kv.PutAsync("k", "SECRET"),
            () => anybody.Leases.GrantAsync(5), () => ada.Kv.DeleteAsync("/a/", new DeleteOptions { IsPrefix = true }),
            () => ada.Kv.Txn().Then(Op.Get("r")).Else(Op.Put("w", "SECRET")).CommitAsync(), () => ada.Leases.RevokeAsync(0xab),
            () => ada.Kv.CompactAsync(1), () => ada.Auth.UserChangePasswordAsync("root", "SECRET"), () => ada.Auth.UserDeleteAsync("root"),
            () => ada.Cluster.MemberRemoveAsync(1), () => ada.Maintenance.SnapshotAsync().FirstAsync().AsTask(),
            () => ada.Kv.GetAsync("r"), () => ada.Auth.UserListAsync(),
        ];
        foreach (var call in denied)
        {
            await Assert.ThrowsAsync<EtcdException>(call);
        }

        await root.Maintenance.SnapshotAsync().FirstAsync();
        await server.StopAsync();
        Assert.Equal(
            """
            {"user":"root","method":"Authenticate"}
            {"user":"root","method":"LeaseGrant","lease":"00000000000000ab","ttl":600}
            {"user":"root","method":"Put","change":"put","key":"leased","lease":"00000000000000ab","revision":2}
            {"method":"Denied","call":"Authenticate","name":"ada","reason":"etcdserver: authentication failed, invalid user ID or password"}
            {"method":"Denied","call":"Authenticate","reason":"etcdserver: authentication failed, invalid user ID or password"}
            {"method":"Denied","call":"Put","key":"k","reason":"etcdserver: user name is empty"}
            {"method":"Denied","call":"LeaseGrant","reason":"etcdserver: user name is empty"}
            {"user":"ada","method":"Authenticate"}
            {"user":"ada","method":"Denied","call":"DeleteRange","key":"/a/","rangeEnd":"/a0","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Denied","call":"Txn","key":"w","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Denied","call":"LeaseRevoke","lease":"00000000000000ab","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Denied","call":"Compact","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Denied","call":"UserChangePassword","name":"root","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Denied","call":"UserDelete","name":"root","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Denied","call":"MemberRemove","reason":"etcdserver: permission denied"}
            {"user":"ada","method":"Authenticate"}
            {"user":"ada","method":"Denied","call":"Snapshot","reason":"etcdserver: permission denied"}
            {"user":"root","method":"Authenticate"}
            {"user":"root","method":"Snapshot"}

            """,
            (await LinesAsync(log)).Split("\"AuthEnable\"}\n")[1]);
    }

    [Theory]
    [InlineData("create\ncompress")]
    [InlineData("nocreate\ncompress\ndelaycompress")]
    [InlineData("copytruncate\ncompress")]
    [InlineData("create\ndateext\ndateformat -%Y%m%d-%s")]
    public async Task After_logrotate_the_member_writes_to_the_named_file_and_history_reads_all(string directives)
    {
        Needs.Programs("logrotate");
        using var directory = new TemporaryDirectory();
        var log = directory.File("data/logs/access.log");
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"), $"--access-log={log}");
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(directory.File("data")));
        await File.WriteAllTextAsync(directory.File("rotate.conf"), $"{log} {{\nrotate 5\n{directives}\n}}\n");
        File.SetUnixFileMode(directory.File("rotate.conf"), UnixFileMode.UserRead);
        using var client = new V3Client(server.ClientUrl);
        for (var round = 0; round < 3; round++)
        {
            var revision = (await client.PutAsync("k", "v")).Header.Revision;
            await Eventually.TrueAsync(() => File.Exists(log) && File.ReadAllText(log).Contains($"\"revision\":{revision}}}", StringComparison.Ordinal));

            // Names with a date differ only after a second.
            await Task.Delay(directives.Contains("dateext", StringComparison.Ordinal) ? 1100 : 0);
            _ = (await ProcessRunner.RunAsync("logrotate", ["--force", $"--state={directory.File("state")}", directory.File("rotate.conf")])).Success;
        }

        var output = (await ProcessRunner.RunAsync(Programs.NetcdCtl, ["history", "k", $"--endpoints={server.ClientUrl}", $"--access-log={log}"])).Success;
        Assert.Equal(3, Regex.Count(output, @" by 127\.0\.0\.1:"));
    }

    [Fact]
    public async Task History_names_no_author_of_a_revision_that_a_restore_has_repeated()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        var log = cluster.PathOf("access.log");
        first.OwnFlags = [$"--access-log={log}"];
        await first.ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await first.Client.PutAsync("k", "kept");
        await cluster.Ctl(first).OkAsync("snapshot", "save", cluster.PathOf("early.db"));
        await first.Client.PutAsync("k", "lost");
        await first.Client.PutAsync("k", "lost");
        await cluster.Ctl(first).OkAsync("snapshot", "save", cluster.PathOf("late.db"));
        foreach (var member in cluster.Members)
        {
            await member.StopAsync();
            member.LoseDisk();
            _ = (await ProcessRunner.RunAsync(
                Programs.NetcdUtl,
                [
                    "snapshot", "restore", cluster.PathOf("early.db"), $"--name={member.Name}", $"--data-dir={member.DataDirectory}",
                    $"--initial-cluster={member.InitialCluster}", $"--initial-advertise-peer-urls={member.PeerUrl}",
                ])).Success;
        }

        // The second member has no access log.
        await Task.WhenAll(cluster.Members.Select(member => member.StartAsync()));
        await cluster.WaitHealthyAsync();
        await second.Client.PutAsync("k", "again");
        await first.Client.PutAsync("k", "again");
        await first.Client.PutAsync("k", "new");
        await first.ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await first.KillAsync();
        await first.StartAsync();
        await cluster.WaitHealthyAsync();
        Assert.Equal("\"Restore\",\"restoredRevision\":2}", Assert.Single(Regex.Matches(await File.ReadAllTextAsync(log), "\"Restore\".*")).Value);
        Assert.Equal("2 by, 3 unknown, 4 unknown, 5 by", await AuthorsAsync(Programs.NetcdCtl, $"--endpoints={first.ClientUrl}"));
        Assert.Equal("2 by, 3 unknown, 4 unknown", await AuthorsAsync(Programs.NetcdUtl, $"--from={cluster.PathOf("late.db")}"));

        async Task<string> AuthorsAsync(string program, string store) => string.Join(", ", Regex.Matches(
            (await ProcessRunner.RunAsync(program, ["history", "k", store, $"--access-log={log}"])).Success,
            @"(?m)^revision (\d+) .*?\b(by|unknown|not)\b").Select(match => $"{match.Groups[1]} {match.Groups[2]}"));
    }

    [Fact]
    public async Task History_names_the_authors_from_the_logs_of_all_members()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Tls = true });
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        await first.Client.PutAsync("/a/k", "before the log");
        foreach (var member in cluster.Members)
        {
            member.OwnFlags = [$"--access-log={cluster.PathOf($"{member.Name}.log")}"];
            await member.ReplaceAsync(ServerKind.Netcd);
        }

        await cluster.WaitHealthyAsync();
        await second.Client.DeleteAsync(new DeleteRangeRequest { Key = V3Client.Bytes("/a/"), RangeEnd = V3Client.PrefixEnd("/a/") });
        await first.Client.PutAsync("/a/k", "v", (await first.Client.GrantAsync(600, 0xab)).ID);
        await second.Client.RevokeAsync(0xab);
        await first.Client.PutAsync("/a/k", "v", (await first.Client.GrantAsync(5, 0xcd)).ID);
        var logs = cluster.Members.Select(member => cluster.PathOf($"{member.Name}.log")).ToList();
        await Eventually.TrueAsync(() => string.Concat(logs.Select(File.ReadAllText)) is var all
            && all.Contains("LeaseExpire", StringComparison.Ordinal));
        var id = (await second.Client.StatusAsync()).Header.MemberId;
        await cluster.Ctl(first).OkAsync("member", "update", $"{id:x}", $"--peer-urls={second.PeerUrl}");
        await Eventually.MatchesAsync(
            () => File.ReadAllText(logs[0]), seen => seen.Contains($"\"MemberUpdate\",\"member\":\"{id:x}\"", StringComparison.Ordinal));

        string[] history = ["history", "/a/k", $"--endpoints={first.ClientUrl}", $"--access-log={string.Join(',', logs)}", .. cluster.ClientFlags];
        var output = (await ProcessRunner.RunAsync(Programs.NetcdCtl, history)).Success;
        Assert.Equal(
            [
                "revision 2 (not in the access log): created",
                "revision 3 at TIME by kube-apiserver-etcd-client from 127.0.0.1: deleted",
                "revision 4 at TIME by kube-apiserver-etcd-client from 127.0.0.1: created",
                "revision 5 at TIME by kube-apiserver-etcd-client from 127.0.0.1, who revoked lease 00000000000000ab: deleted",
                "revision 6 at TIME by kube-apiserver-etcd-client from 127.0.0.1: created",
                "revision 7 at TIME by the expiry of lease 00000000000000cd: deleted",
            ],
            Regex.Replace(Regex.Replace(output, @"\S+ \S+ UTC", "TIME"), @"(?<=\.1):\d+|(?<=created).*", "").Split('\n').Where(line => line.StartsWith('r')));
        var record = (await ProcessRunner.RunAsync(Programs.NetcdCtl, [.. history, "-w", "json"])).Success.Split('\n')[1];
        Assert.Equal("DeleteRange", (string?)JsonNode.Parse(record)!["author"]!["method"]);

        // The value that a compaction leaves is older than the compaction.
        await first.Client.CompactAsync((await first.Client.PutAsync("/a/j", "v")).Header.Revision);
        await first.Client.CompactAsync((await first.Client.PutAsync("/a/other", "v")).Header.Revision);
        var kept = (await ProcessRunner.RunAsync(Programs.NetcdCtl, ["history", "/a/j", .. history[2..]])).Success;
        Assert.Contains(" by kube-apiserver-etcd-client from ", kept, StringComparison.Ordinal);

        var missing = await ProcessRunner.RunAsync(Programs.NetcdCtl, [.. history, $"--access-log={cluster.PathOf("no/such.log")}"]);
        Assert.Equal((6, ""), (missing.ExitCode, missing.Output));
    }

    [Fact]
    public async Task Old_files_are_deleted_and_history_reads_the_others()
    {
        using var directory = new TemporaryDirectory();
        var log = directory.File("logs/access.log");
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), $"--access-log={log}", "--access-log-max-megabytes=1", "--access-log-max-files=2",
            "--unsafe-no-fsync");
        using var client = new V3Client(server.ClientUrl);
        await client.PutAsync("k", "forgotten");
        await WriteLinesAsync(client, megabytes: 4);
        await client.PutAsync("k", "rotated");
        await WriteLinesAsync(client, megabytes: 1);
        await Eventually.TrueAsync(async () => await MetricAsync(server, "netcd_access_log_lines_total") == (5 * 256) + 2
            && Directory.GetFiles(directory.File("logs")).Length == 3);

        var output = (await ProcessRunner.RunAsync(Programs.NetcdCtl, ["history", "k", $"--endpoints={server.ClientUrl}", $"--access-log={log}"])).Success;
        Assert.Matches(@"(?s)^revision 2 \(not in the access log\): .*\nrevision \d+ at .* by 127\.0\.0\.1:\d+: version 2", output);
    }

    [Fact]
    public async Task A_pipe_that_nobody_reads_holds_up_neither_requests_nor_the_stop()
    {
        using var directory = new TemporaryDirectory();
        _ = (await ProcessRunner.RunAsync("mkfifo", [directory.File("pipe")])).Success;
        await using var reader = new FileStream(directory.File("pipe"), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), $"--access-log={directory.File("pipe")}", "--unsafe-no-fsync");
        using var client = new V3Client(server.ClientUrl);
        await WriteLinesAsync(client, megabytes: 20);
        Assert.InRange(await MetricAsync(server, "netcd_access_log_dropped_lines_total"), 256, 20 * 256);
        await server.StopAsync();
    }

    [Fact]
    public async Task Lines_for_a_closed_standard_output_count_as_dropped()
    {
        using var directory = new TemporaryDirectory();
        var (url, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        await using var server = EtcdServer.LaunchUnder(
            ["bash", "-c", "exec > >(:); wait $!; exec \"$@\"", "bash"], ServerKind.Netcd, url,
            $"--data-dir={directory.File("data")}", "--access-log=stdout", $"--listen-client-urls={url}", $"--advertise-client-urls={url}", $"--listen-peer-urls={peer}");
        await server.WaitReadyAsync();
        using var client = new V3Client(url);
        await client.PutAsync("k", "v");
        await server.WaitForLogAsync("dropped lines of the access log", TimeSpan.FromMinutes(1));
        Assert.Equal((0, 1), (await MetricAsync(server, "netcd_access_log_lines_total"), await MetricAsync(server, "netcd_access_log_dropped_lines_total")));
    }

    [Fact]
    public async Task The_put_that_exceeds_the_quota_is_logged_because_it_is_carried_out()
    {
        using var directory = new TemporaryDirectory();
        var log = directory.File("access.log");
        await using var server = await EtcdServer.StartAsync(
            ServerKind.Netcd, directory.File("data"), $"--access-log={log}", "--quota-backend-bytes=4000000");
        using var client = new V3Client(server.ClientUrl);
        var value = ByteString.CopyFrom(new byte[500_000]);
        await Assert.ThrowsAsync<GrpcException>(() => Task.WhenAll(
            Enumerable.Range(0, 30).Select(i => client.PutAsync(new PutRequest { Key = V3Client.Bytes($"k{i}"), Value = value }))));
        var stored = await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes("k"), RangeEnd = V3Client.PrefixEnd("k"), KeysOnly = true });
        await server.StopAsync();

        var lines = (await File.ReadAllLinesAsync(log)).Select(line => JsonNode.Parse(line)!).ToLookup(line => (string?)line["method"]);
        Assert.Equal(stored.Kvs.Select(one => one.Key.ToStringUtf8()).Order(), lines["Put"].Select(line => (string)line["key"]!).Order());
        Assert.Equal("NOSPACE", (string?)lines["AlarmActivate"].First()["alarm"]);
    }

    [Fact]
    public async Task A_file_that_cannot_be_opened_ends_the_start()
    {
        using var directory = new TemporaryDirectory();
        var (url, peer) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        var result = await ProcessRunner.RunAsync(
            Programs.Netcd,
            [$"--data-dir={directory.File("data")}", "--access-log=/dev/null/a.log", $"--listen-client-urls={url}", $"--advertise-client-urls={url}", $"--listen-peer-urls={peer}"]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("cannot open --access-log=", result.Error.TrimEnd().Split('\n')[^1], StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory.File("data/member")));
    }

    // Without times, addresses and IDs of members.
    private static async Task<string> LinesAsync(string log) => Regex.Replace(
        Regex.Replace(await File.ReadAllTextAsync(log), @"""time"":""[\d-]{10}T[\d:.]{16}Z"",(""user"":""\w+"",)?""address"":""127\.0\.0\.1:\d+"",", "$1"),
        "(?<=\"member\":\")[0-9a-f]+", "ID");

    private static async Task WriteLinesAsync(V3Client client, int megabytes)
    {
        for (var round = 0; round < megabytes * 4; round++)
        {
            var puts = Enumerable.Range(0, 64).Select(i => new RequestOp { RequestPut = new() { Key = V3Client.Bytes($"{i}".PadRight(4000, 'x')) } });
            await client.TxnAsync(new TxnRequest { Success = { puts } });
        }
    }

    private static async Task<long> MetricAsync(EtcdServer server, string name)
    {
        using var http = new HttpClient();
        var page = await http.GetStringAsync(new Uri($"{server.ClientUrl}/metrics"));
        return long.Parse(Regex.Match(page, $@"\n{name} (\d+)").Groups[1].Value, System.Globalization.CultureInfo.InvariantCulture);
    }
}
