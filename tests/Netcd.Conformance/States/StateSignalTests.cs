using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Durability;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.States;

/// <summary>What follows from a member's state, beside the cells of the table (docs/reference/states.md).</summary>
public sealed partial class StateSignalTests
{
    private const string Right = "balance=1000";
    private const string Wrong = "balance=9000";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task The_report_needs_a_client_certificate_but_no_quorum_and_has_the_errors_of_peers()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Tls = true });
        var member = cluster.Members[0];
        var id = (await member.Client.StatusAsync()).Header.MemberId;
        await Task.WhenAll(cluster.Members.Select(static one => one.KillAsync()));
        member.Launch();
        await member.Server.WaitForLogAsync("now serving peer/client/metrics", Limit);
        string[] curl = ["-sS", "--noproxy", "*", "--max-time", "60", $"{member.ClientUrl}/state"];
        string[] files = [.. cluster.ClientFlags.SelectMany(static flag => flag.Split('=', 2))];

        JsonNode? report = null;
        await Eventually.UntilAsync("a peer has no error", async () =>
        {
            report = JsonNode.Parse((await ProcessRunner.RunAsync("curl", [.. curl, .. files])).Success)!;
            return report["peers"]!.AsArray().Count(static peer => peer!["lastError"] is not null) == 2;
        });

        Assert.Equal(("joining", $"{id:x}", null), ((string?)report!["state"], (string?)report["member"], (string?)report["leader"]));
        Assert.All(report["peers"]!.AsArray(), static peer => Assert.Contains("refused", (string?)peer!["lastError"], StringComparison.Ordinal));
        Assert.All(report["peers"]!.AsArray(), static peer => Assert.False((bool)peer!["active"]!));
        Assert.All(report["freeBytes"]!.AsObject(), static free => Assert.InRange((long)free.Value!, 1, new DriveInfo(Path.GetTempPath()).TotalSize));
        var stranger = await ProcessRunner.RunAsync("curl", [.. curl, "--insecure"]);
        Assert.True(stranger is { ExitCode: not 0, Output: "" }, $"{stranger}");
    }

    [Fact]
    public async Task Clients_that_wait_for_the_quorum_do_not_delay_a_stop()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--election-timeout=50000", "--heartbeat-interval=1000"] });
        var member = cluster.Members[0];
        await Task.WhenAll(cluster.Members.Skip(1).Select(static one => one.SignalAsync("STOP")));
        await member.KillAsync();
        member.Launch();
        await member.Server.WaitForLogAsync("now serving peer/client/metrics", Limit);
        using var first = member.NewClient(Limit);
        var (call, page) = (first.StatusAsync(), Onlooker.GetAsync($"{member.ClientUrl}/v3/kv/range"));
        using var silent = new TcpClient();
        await silent.ConnectAsync("127.0.0.1", new Uri(member.ClientUrl).Port);
        await Task.Delay(500);

        // Open calls may take 105 s with this election timeout.
        await member.StopAsync().WaitAsync(Limit);

        Assert.True(EtcdCluster.IsLost(await Assert.ThrowsAnyAsync<Exception>(() => call)));
        Assert.Matches("reset|closed", await page);
    }

    [Fact]
    public async Task Clients_that_connect_before_the_quorum_are_answered_once_there_is_one()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var member = cluster.Members[0];
        await member.Client.PutAsync("key", "value");
        await Task.WhenAll(cluster.Members.Select(static one => one.KillAsync()));
        member.Launch();
        await member.Server.WaitForLogAsync("now serving peer/client/metrics", Limit);
        var (call, page) = (cluster.Ctl(member).OkAsync("get", "key", "--consistency=s", "--dial-timeout=60s"), Onlooker.GetAsync($"{member.ClientUrl}/version"));
        await Task.Delay(1000);
        Assert.False(call.IsCompleted || page.IsCompleted);

        await cluster.Members[1].StartAsync();

        Assert.Equal(("key\nvalue\n", "200"), (await call, await page));
    }

    // grpc-js 1.12 takes a finished handshake for a ready server.
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task The_handshake_of_a_grpc_client_waits_for_the_quorum(ServerKind kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3) with { Tls = true });
        var member = cluster.Members[0];
        await Task.WhenAll(cluster.Members.Select(static one => one.KillAsync()));
        member.Launch();
        await member.Server.WaitForLogAsync("now serving peer/client/metrics", Limit);
        var handshake = ShakeHandsAsync(cluster, member);
        await Task.Delay(1000);
        Assert.False(handshake.IsCompleted);

        await cluster.Members[1].StartAsync();

        await handshake.WaitAsync(Limit);
    }

    [Fact]
    public async Task The_handshake_of_a_grpc_client_fails_in_quarantine_and_is_not_logged()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Tls = true, Flags = ["--auto-repair=false"] });
        var victim = cluster.Members[0];
        await victim.Client.PutAsync("alice", Right);
        await victim.StopAsync();
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);
        victim.Launch();
        await victim.Server.WaitForLogAsync("this member stays in quarantine", Limit);

        await Assert.ThrowsAsync<IOException>(() => ShakeHandsAsync(cluster, victim).WaitAsync(Limit));

        await victim.StopAsync();
        Assert.DoesNotContain("rejected connection on client", victim.Server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_cannot_open_its_files_again_leaves_the_error()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var victim = cluster.Members[0];
        await victim.Client.PutAsync("alice", Right);
        await victim.Client.PutAsync("large", new string('v', 200_000));
        await victim.Client.DefragmentAsync();
        await File.WriteAllTextAsync($"{victim.DataDirectory}/member/wal/{7:x16}-{0:x16}.wal", "stray");
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);

        await cluster.Ctl(victim).RunAsync("get", "alice", "--command-timeout=1s");

        Assert.Equal(1, await victim.Server.WaitForExitAsync());
        Assert.Matches("\nerror .*wal", await File.ReadAllTextAsync($"{victim.DataDirectory}/member/last-error"));
    }

    [Fact]
    public async Task A_silent_peer_delays_no_change_that_the_others_make_safe()
    {
        // The member waits an election timeout for an answer, which is longer than the client waits.
        await using var cluster = await EtcdCluster.StartAsync(
            ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--election-timeout=20000", "--heartbeat-interval=1000"] });
        var asked = await cluster.LeaderAsync();
        var (twoFaced, frozen) = (cluster.Members.First(one => one != asked), cluster.Members.Last(one => one != asked));
        var ids = await Task.WhenAll(new[] { twoFaced, frozen }.Select(static async one => $"{(await one.Client.StatusAsync()).Header.MemberId:x}"));
        using var silent = new TcpListener(System.Net.IPAddress.Loopback, FreePorts.Take());
        silent.Start();

        // The URLs are sorted, so the silent one comes first.
        var second = twoFaced.PeerUrl.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        await cluster.Ctl(asked).OkAsync("member", "update", ids[0], $"--peer-urls=http://{silent.LocalEndpoint},{second}");
        await Task.Delay(TimeSpan.FromSeconds(6));
        await frozen.SignalAsync("STOP");

        await cluster.Ctl(asked).OkAsync("member", "remove", ids[1], "--command-timeout=15s");

        await frozen.KillAsync();
        Assert.Equal(2, (await asked.Client.MembersAsync()).Members.Count);
    }

    [Fact]
    public async Task A_member_in_quarantine_does_not_stand_in_for_one_that_has_the_data()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--auto-repair=false"] });
        var (asked, sound, victim) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        var ids = await Task.WhenAll(cluster.Members.Select(static async one => $"{(await one.Client.StatusAsync()).Header.MemberId:x}"));
        await victim.Client.PutAsync("alice", Right);
        await victim.StopAsync();
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);
        victim.Launch();
        await victim.Server.WaitForLogAsync("this member stays in quarantine", Limit);

        // A member counts as healthy when it has been connected for five seconds.
        await Task.Delay(TimeSpan.FromSeconds(6));
        var doctor = await ProcessRunner.RunAsync(Programs.NetcdCtl, [$"--endpoints={victim.ClientUrl}", "doctor"]);
        Assert.Contains("is in quarantine", doctor.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("not the client port", doctor.Output, StringComparison.Ordinal);
        Assert.Contains("unhealthy cluster", (await cluster.Ctl(asked).RunAsync("member", "remove", ids[1])).Error, StringComparison.Ordinal);
        await Eventually.UntilAsync("it cannot be removed", async () => (await cluster.Ctl(asked).RunAsync("member", "remove", ids[2])).ExitCode == 0);

        Assert.Equal(0, await victim.Server.WaitForExitAsync());
        Assert.Equal(2, (await sound.Client.MembersAsync()).Members.Count);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_restart_logs_the_ids_and_the_commit_index(ServerKind kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 1));
        var member = cluster.Members[0];
        var header = (await member.Client.StatusAsync()).Header;

        await member.ReplaceAsync(kind);

        Assert.Matches(
            $"\"msg\":\"restarting local member\",\"cluster-id\":\"{header.ClusterId:x}\",\"local-member-id\":\"{header.MemberId:x}\",\"commit-index\":[1-9]",
            member.Server.Log);
    }

    // etcd's gauge usually drops too, but not always.
    [Fact]
    public async Task A_removed_member_is_not_active()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var asked = cluster.Members[0];
        var header = (await cluster.Members[2].Client.StatusAsync()).Header;
        await cluster.MoveLeaderAsync(asked);
        await Eventually.UntilAsync(
            "the removal is refused", async () => (await cluster.Ctl(asked).RunAsync("member", "remove", $"{header.MemberId:x}")).ExitCode == 0);

        var series = $"etcd_network_active_peers{{Local=\"{(await asked.Client.StatusAsync()).Header.MemberId:x}\",Remote=\"{header.MemberId:x}\"}} 0\n";
        await Eventually.UntilAsync("it stays active", async () =>
            (await Onlooker.GetAsync($"{asked.ClientUrl}/metrics", read: static (_, text) => text)).Contains(series, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_that_was_removed_while_it_was_down_logs_nothing_fatal()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var removed = cluster.Members[2];
        var id = (await removed.Client.StatusAsync()).Header.MemberId;
        await removed.StopAsync();
        await Eventually.UntilAsync("the removal is refused", async () => (await cluster.Ctl().RunAsync("member", "remove", $"{id:x}")).ExitCode == 0);

        removed.Launch();

        Assert.Equal(0, await removed.Server.WaitForExitAsync());
        Assert.Contains("permanently removed", removed.Server.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("\"fatal\"", removed.Server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_removes_itself_answers_that_call()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--strict-reconfig-check=false", "--election-timeout=5000"] });
        var leader = await cluster.LeaderAsync();
        foreach (var member in new[] { cluster.Members.First(one => one != leader), leader })
        {
            await cluster.Ctl(member).OkAsync("member", "remove", $"{(await member.Client.StatusAsync()).Header.MemberId:x}");
            Assert.Equal(0, await member.Server.WaitForExitAsync());
        }
    }

    [Fact]
    public async Task The_only_voter_refuses_a_log_that_is_older_than_its_database_and_its_advice_saves_the_keys()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var (member, earlier) = (cluster.Members[0], cluster.PathOf("earlier"));
        var wal = $"{member.DataDirectory}/member/wal";
        await member.StopAsync();
        _ = (await ProcessRunner.RunAsync("cp", ["-a", "--sparse=always", wal, earlier])).Success;
        await member.StartAsync();
        await member.Client.PutAsync("alice", Right);
        await member.StopAsync();
        Directory.Delete(wal, recursive: true);
        Directory.Move(earlier, wal);

        member.Launch();

        Assert.Equal(1, await member.Server.WaitForExitAsync());
        Assert.Contains("but the database has applied entry", member.Server.Log, StringComparison.Ordinal);
        var arguments = Advice().Match(member.Server.Log).Groups[1].Value;
        var salvage = await ProcessRunner.RunAsync("sh", ["-c", $"cd {cluster.PathOf("")} && {Programs.NetcdUtl} {arguments}"]);
        Assert.True(File.Exists(cluster.PathOf("salvaged.db")), $"{salvage}");
        member.LoseDisk();
        _ = (await ProcessRunner.RunAsync(Programs.NetcdUtl, [
            "snapshot", "restore", cluster.PathOf("salvaged.db"), $"--data-dir={member.DataDirectory}", $"--name={member.Name}",
            $"--initial-cluster={member.InitialCluster}", $"--initial-advertise-peer-urls={member.PeerUrl}"])).Success;
        await member.StartAsync();
        Assert.Equal($"{Right}\n", await cluster.Ctl().OkAsync("get", "alice", "--print-value-only"));
        await cluster.Ctl().OkAsync("put", "bob", "stored");
    }

    [Theory]
    [InlineData("""{"key":"YWxpY2U="}""")]
    [InlineData("""{"key":"YWxpY2U=","serializable":true}""")]
    [InlineData("""{"key":"AA==","range_end":"AA=="}""")]
    [InlineData("""{"key":"AA==","range_end":"AA==","serializable":true,"sort_target":"VALUE"}""")]
    public async Task The_gateway_reports_a_damaged_value_as_grpc_does(string request)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var member = cluster.Members[0];
        await member.Client.PutAsync("alice", Right);
        await member.Client.PutAsync("large", new string('v', 200_000));
        await member.Client.DefragmentAsync();
        await new DamagedFile(member.DataDirectory).ReplaceAsync(Right, Wrong);

        var answer = await Onlooker.AskAsync(
            new HttpRequestMessage(HttpMethod.Post, $"{member.ClientUrl}/v3/kv/range") { Content = new StringContent(request) },
            expectsWait: false,
            static (response, text) => $"{(int)response.StatusCode} {(text.Length > 0 ? JsonNode.Parse(text) : null)?["code"]} {(text.Length > 0 ? JsonNode.Parse(text) : null)?["message"]}");

        Assert.Equal("500 15 netcd: the value of key \"alice\" at revision 2 is damaged", answer);
    }

    [Fact]
    public async Task An_expired_certificate_of_peer_auto_tls_works_and_raises_no_alarm()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var (first, second) = (cluster.Members[0], cluster.Add(ServerKind.Netcd));
        await first.StopAsync();
        first.LoseDisk();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var expired = new CertificateRequest("O=etcd", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-400), DateTimeOffset.UtcNow.AddDays(-35));
        foreach (var member in cluster.Members)
        {
            var folder = Directory.CreateDirectory($"{member.DataDirectory}/fixtures/peer").FullName;
            await File.WriteAllTextAsync($"{folder}/cert.pem", expired.ExportCertificatePem());
            await File.WriteAllTextAsync($"{folder}/key.pem", key.ExportECPrivateKeyPem());
            (member.PeerUrl, member.OwnFlags) = (member.PeerUrl.Replace("http:", "https:", StringComparison.Ordinal), ["--peer-auto-tls"]);
        }

        first.InitialCluster = second.InitialCluster = $"{first.Name}={first.PeerUrl},{second.Name}={second.PeerUrl}";
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        await cluster.WaitHealthyAsync();

        var doctor = await ProcessRunner.RunAsync(Programs.NetcdCtl, [$"--endpoints={first.ClientUrl}", "doctor"]);
        Assert.Contains("m2", doctor.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("expire", doctor.Output + first.Server.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "\nnetcd_certificate_expiry", await Onlooker.GetAsync($"{first.ClientUrl}/metrics", read: static (_, text) => text), StringComparison.Ordinal);
    }

    // The client has no certificate, which in TLS 1.3 the server can only refuse after the client's handshake has ended.
    private static async Task ShakeHandsAsync(EtcdCluster cluster, ManagedMember member)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", new Uri(member.ClientUrl).Port);
        await using var tls = new SslStream(socket.GetStream());
        using var authority = X509CertificateLoader.LoadCertificateFromFile(cluster.ClientFlags.Single(IsAuthority).Split('=', 2)[1]);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { authority },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        });

        static bool IsAuthority(string flag) => flag.StartsWith("--cacert=", StringComparison.Ordinal);
    }

    [GeneratedRegex("run: etcdutl ([^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Advice();
}
