using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Containers;

/// <summary>The native programs in a small read-only image, run by a user without a name and without HOME.</summary>
public sealed class SmallImageTests
{
    private static readonly string[] ClientFlags =
    [
        "--cacert=/pki/ca.crt", "--cert=/pki/apiserver-etcd-client.crt", "--key=/pki/apiserver-etcd-client.key",
        .. Etcdctl.Patience,
    ];

    [Fact]
    public async Task A_member_with_kubeadms_flags_keeps_its_data_after_SIGKILL()
    {
        using var image = await SmallImage.CreateAsync();
        var (client, peer, metrics) = (FreePorts.Take(), FreePorts.Take(), FreePorts.Take());
        var url = $"https://127.0.0.1:{client}";
        string[] flags =
        [
            .. StartFlags.Of("node-1", "/data/etcd", url, $"https://127.0.0.1:{peer}"),
            $"--listen-metrics-urls=http://127.0.0.1:{metrics}",
            "--cert-file=/pki/server.crt", "--key-file=/pki/server.key", "--client-cert-auth=true",
            "--trusted-ca-file=/pki/ca.crt", "--peer-cert-file=/pki/peer.crt", "--peer-key-file=/pki/peer.key",
            "--peer-client-cert-auth=true", "--peer-trusted-ca-file=/pki/ca.crt",
            "--experimental-initial-corrupt-check=true", "--experimental-watch-progress-notify-interval=5s",
            "--snapshot-count=10000",
        ];
        string before;
        await using (var server = await StartAsync(image, url, flags))
        {
            Assert.Contains(", 3.7.1, ", await CtlAsync(image, url, "endpoint", "status"), StringComparison.Ordinal);
            Assert.Equal("OK\n", await CtlAsync(image, url, "put", "/registry/minions/node-1", "ready"));
            before = await CtlAsync(image, url, "get", "/", "--prefix", "-w", "fields");
            await server.KillAsync();
        }

        await using (await StartAsync(image, url, flags))
        {
            var after = await CtlAsync(image, url, "get", "/", "--prefix", "-w", "fields");
            Assert.Contains("\"Value\" : \"ready\"", after, StringComparison.Ordinal);
            Assert.Equal(WithoutTerm(before), WithoutTerm(after));
            await CtlAsync(image, url, "snapshot", "save", "/data/copy.db");
        }

        var restored = await image.RunAsync(
            Programs.NetcdUtl, "snapshot", "restore", "/data/copy.db", "--data-dir=/data/restored");
        Assert.Equal(0, restored.ExitCode);
        var written = Directory.GetFileSystemEntries(image.Data).Select(Path.GetFileName).Order();
        Assert.Equal(["copy.db", "etcd", "restored"], written);
    }

    [Theory]
    [InlineData("gateway", "ready to proxy client requests")]
    [InlineData("grpc-proxy", "started gRPC proxy")]
    public async Task A_member_with_self_signed_certificates_serves_clients_through(string proxyCommand, string ready)
    {
        using var image = await SmallImage.CreateAsync();
        var (client, peer) = (FreePorts.Take(), FreePorts.Take());
        var url = $"https://127.0.0.1:{client}";
        await using var server = await StartAsync(
            image, url, ["--data-dir=/data/etcd", "--auto-tls", "--peer-auto-tls",
            .. StartFlags.Urls(url, $"https://127.0.0.1:{peer}"), $"--initial-cluster=default=https://127.0.0.1:{peer}"]);
        var address = $"127.0.0.1:{FreePorts.Take()}";
        string[] towardsMember = proxyCommand == "gateway"
            ? [$"--endpoints=127.0.0.1:{client}"]
            :
            [
                $"--endpoints={url}", "--insecure-skip-tls-verify", "--cert-file=/pki/server.crt",
                "--key-file=/pki/server.key", "--trusted-ca-file=/pki/ca.crt",
            ];
        await using var proxy = EtcdServer.LaunchUnder(
            image.Runner, ServerKind.Netcd, $"https://{address}",
            [proxyCommand, "start", $"--listen-addr={address}", .. towardsMember]);
        await proxy.WaitForLogAsync(ready, TimeSpan.FromMinutes(3));
        string[] trust = proxyCommand == "gateway"
            ? ["--insecure-transport=false", "--insecure-skip-tls-verify"]
            : ClientFlags;
        var put = await image.RunAsync(
            Programs.NetcdCtl, [$"--endpoints=https://{address}", .. trust, .. Etcdctl.Patience, "put", "k", "v"]);
        Assert.Equal("OK\n", put.Success);
    }

    [Fact]
    public async Task Without_OpenSSL_programs_name_the_package_to_install()
    {
        using var image = await SmallImage.CreateAsync(isWithout: "libssl");
        var server = await image.RunAsync(Programs.Netcd, "--data-dir=/data/etcd");
        Assert.Equal(1, server.ExitCode);
        Assert.Contains("package libssl3", server.Error.TrimEnd('\n').Split('\n')[^1], StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(image.Data));
        foreach (var command in new[] { "--endpoints=https://127.0.0.1:1 get k", "snapshot save /data/copy.db" })
        {
            var etcdctl = await image.RunAsync(Programs.NetcdCtl, command.Split(' '));
            Assert.Matches("^Error: cannot load OpenSSL .*package libssl3.*\n$", etcdctl.Error);
        }

        var etcdutl = await image.RunAsync(
            Programs.NetcdUtl, "snapshot", "restore", "/data/copy.db", "--data-dir=/data/restored");
        Assert.Matches("^Error: cannot load OpenSSL .*package libssl3.*\n$", etcdutl.Error);
    }

    private static async Task<EtcdServer> StartAsync(SmallImage image, string url, params string[] flags)
    {
        var server = EtcdServer.LaunchUnder(image.Runner, ServerKind.Netcd, url, flags);
        await server.WaitReadyAsync();
        return server;
    }

    private static async Task<string> CtlAsync(SmallImage image, string url, params string[] arguments) =>
        (await image.RunAsync(Programs.NetcdCtl, [$"--endpoints={url}", .. ClientFlags, .. arguments])).Success;

    // The restarted member has elected itself again, so the term differs.
    private static string WithoutTerm(string fields) =>
        string.Join('\n', fields.Split('\n').Where(line => !line.Contains("RaftTerm", StringComparison.Ordinal)));
}
