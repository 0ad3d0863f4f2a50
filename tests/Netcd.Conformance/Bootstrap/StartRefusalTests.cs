using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Bootstrap;

/// <summary>If etcd refuses to start, netcd refuses with the same text and exit code.</summary>
public sealed partial class StartRefusalTests
{
    [Theory]
    [InlineData("unknown name", "--name=x", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={own}")]
    [InlineData("other URL", "--name=a", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={other}")]
    [InlineData("one too many", "--name=a", "--initial-advertise-peer-urls={own},{other}", "--initial-cluster=a={own}")]
    [InlineData("one too few", "--name=a", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={own},a={other}")]
    [InlineData("same URL twice", "--name=a", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={own},b={own}")]
    [InlineData("bad scheme", "--name=a", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={own},b=ftp://x:1")]
    [InlineData("no URL", "--name=a", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={own},b")]
    [InlineData(
        "nobody to join", "--name=a", "--initial-advertise-peer-urls={own}", "--initial-cluster=a={own},b={other}",
        "--initial-cluster-state=existing")]
    public async Task Flags_without_a_valid_cluster_are_rejected_like_by_etcd(string what, params string[] flags)
    {
        var (own, other) = ($"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}");
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        string[] arguments =
        [
            $"--listen-peer-urls={own}", $"--listen-client-urls={client}", $"--advertise-client-urls={client}",
            .. flags.Select(flag => flag.Replace("{own}", own).Replace("{other}", other)),
        ];
        var go = await RefusalOfAsync(ServerKind.Go, arguments);
        Assert.NotEqual("", go);
        Assert.True(go == await RefusalOfAsync(ServerKind.Netcd, arguments), $"{what}: {go}");
    }

    [Theory]
    [InlineData("listener failed", "--cert-file={missing}", "--key-file={missing}")]
    [InlineData("listener failed", "--cert-file={missing}")]
    [InlineData("discovery failed", "--peer-key-file={missing}")]
    [InlineData("discovery failed", "--peer-cert-file={missing}", "--peer-key-file={missing}")]
    public async Task Unreadable_certificates_are_rejected_like_by_etcd(
        string message, params string[] flags)
    {
        var (peerScheme, clientScheme) = message == "listener failed" ? ("http", "https") : ("https", "http");
        var peer = $"{peerScheme}://127.0.0.1:{FreePorts.Take()}";
        var client = $"{clientScheme}://127.0.0.1:{FreePorts.Take()}";
        string[] urls =
        [
            .. StartFlags.Urls(client, peer), $"--initial-cluster=default={peer}",
        ];
        string[] arguments = [.. urls, .. flags.Select(flag => flag.Replace("{missing}", "/nowhere/x.pem"))];
        var go = await RefusalOfAsync(ServerKind.Go, arguments, message);
        Assert.NotEqual("", go);
        Assert.Equal(go, await RefusalOfAsync(ServerKind.Netcd, arguments, message));
    }

    /// <summary>A host name is reported with its address, as operators find it in the list of open ports.</summary>
    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public async Task A_port_in_use_is_rejected_like_by_etcd(string host)
    {
        var port = FreePorts.Take();
        using var other = new TcpListener(IPAddress.Loopback, port);
        other.Start();
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        string[] arguments =
        [
            .. StartFlags.Urls(client, $"http://{host}:{port}"), $"--initial-cluster=default=http://{host}:{port}",
        ];
        var go = await RefusalOfAsync(ServerKind.Go, arguments);
        Assert.Equal($"listen tcp 127.0.0.1:{port}: bind: address already in use", go);
        Assert.Equal(go, await RefusalOfAsync(ServerKind.Netcd, arguments));
    }

    [Fact]
    public async Task A_member_cannot_join_a_cluster_that_its_flags_do_not_match()
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Netcd, ServerKind.Go));
        var initial = string.Join(',', cluster.Members.Select(member => $"{member.Name}={member.PeerUrl}"));
        var stranger = $"http://127.0.0.1:{FreePorts.Take()}";
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        string[] addresses =
        [
            $"--listen-peer-urls={stranger}", $"--initial-advertise-peer-urls={stranger}",
            $"--listen-client-urls={client}", $"--advertise-client-urls={client}", "--name=x",
        ];

        // Nobody has added this member. In the second case, another one has taken its place.
        await AssertSameRefusalAsync(
            "member count is unequal",
            [.. addresses, $"--initial-cluster={initial},x={stranger}", "--initial-cluster-state=existing"]);
        var first = cluster.Members[0];
        await AssertSameRefusalAsync(
            "PeerURLs: no match found for existing member",
            [
                .. addresses, $"--initial-cluster={first.Name}={first.PeerUrl},x={stranger}",
                "--initial-cluster-state=existing",
            ]);
    }

    [Fact]
    public async Task A_member_that_lost_its_disk_does_not_create_its_cluster_again()
    {
        foreach (var kind in new[] { ServerKind.Go, ServerKind.Netcd })
        {
            await using var cluster = await EtcdCluster.StartAsync(
                new ClusterOptions(ServerKind.Netcd, ServerKind.Go, ServerKind.Netcd));
            var lost = cluster.Members[2];
            lost.Kind = kind;
            await Eventually.UntilAsync($"{lost} starts", () => IsRefusedWithoutDiskAsync(lost));
            Assert.Equal(1, await lost.Server.WaitForExitAsync());
            Assert.Matches("member [0-9a-f]+ has already been bootstrapped", ErrorOf(lost.Server.Log));
        }
    }

    // Both programs ask their peers for a second, and start if none has answered. No flag changes that time, so an attempt
    // that took longer proves nothing.
    private static async Task<bool> IsRefusedWithoutDiskAsync(ManagedMember member)
    {
        await member.KillAsync();
        member.LoseDisk();
        var clock = Stopwatch.StartNew();
        member.Launch();
        await Eventually.TrueAsync(() => Has("discovery failed") || Has("starting etcd server"));
        Assert.True(Has("discovery failed") || clock.Elapsed >= TimeSpan.FromSeconds(1), "it starts without waiting for its peers");
        return Has("discovery failed");

        bool Has(string message) => member.Server.Log.Contains($"\"msg\":\"{message}\"", StringComparison.Ordinal);
    }

    private static async Task AssertSameRefusalAsync(string text, string[] arguments)
    {
        var go = await RefusalOfAsync(ServerKind.Go, arguments);
        Assert.Contains(text, go);

        // Go lists the members in random order, so only the text after them is compared.
        Assert.Equal(Members().Replace(go, ""), Members().Replace(await RefusalOfAsync(ServerKind.Netcd, arguments), ""));
    }

    private static async Task<string> RefusalOfAsync(
        ServerKind kind, string[] arguments, string message = "discovery failed")
    {
        using var directory = new TemporaryDirectory();
        await using var server = EtcdServer.Launch(
            kind, "", [.. arguments, $"--data-dir={directory.File("data")}"]);
        Assert.Equal(1, await server.WaitForExitAsync());
        return ErrorOf(server.Log, message);
    }

    private static string ErrorOf(string log, string message = "discovery failed")
    {
        var line = log.Split('\n')
            .Single(line => line.Contains($"\"msg\":\"{message}\"", StringComparison.Ordinal));
        return JsonElement.Parse(line).GetProperty("error").GetString() ?? "";
    }

    [GeneratedRegex("Members:\\[.*\\] RemovedMemberIDs")]
    private static partial Regex Members();
}
