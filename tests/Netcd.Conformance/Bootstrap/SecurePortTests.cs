using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.TestKit;

namespace Netcd.Conformance.Bootstrap;

/// <summary>What the TLS ports of a member and of a proxy ask for and offer, beside Go's.</summary>
public sealed class SecurePortTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Metrics_ports_check_the_address_and_only_Gos_groups_are_offered(ServerKind kind)
    {
        var pki = new TestCertificates(_directory.File("pki"));
        pki.Issue("server", "node-1", server: true, client: true, notAfter: DateTimeOffset.UtcNow.AddDays(9));
        var (client, metrics, ofProxy, plain) = (Url("https"), Url("https"), Url("https"), Url("http"));
        var peer = Url("http");
        await using var member = await EtcdServer.StartWithAsync(
            kind, client,
            [
                $"--data-dir={_directory.File("data")}", $"--listen-client-urls={client},{plain}", $"--advertise-client-urls={client}",
                $"--listen-peer-urls={peer}", $"--initial-advertise-peer-urls={peer}", $"--initial-cluster=default={peer}",
                $"--listen-metrics-urls={metrics}", .. pki.ServerFlags,
            ]);
        await using var proxy = await GrpcProxy.StartAsync(
            kind, "https", plain, [.. pki.ServerFlags.Where(flag => flag.Contains("-file=")), $"--metrics-addr={ofProxy}"]);
        await GrpcProxy.WaitAsync(async () => (await GetAsync($"{ofProxy}/proxy/metrics", "127.0.0.1")).ExitCode == 0, "the proxy's metrics");

        // The certificate is for 127.0.0.1.
        Assert.Equal(0, (await GetAsync($"{client}/version", "127.0.0.9")).ExitCode);
        foreach (var page in new[] { $"{metrics}/metrics", $"{ofProxy}/proxy/metrics" })
        {
            Assert.NotEqual(0, (await GetAsync(page, "127.0.0.9")).ExitCode);
            Assert.Equal(kind == ServerKind.Netcd, (await GetAsync(page, "127.0.0.1")).Success.Contains(
                $"netcd_certificate_expiry_timestamp_seconds{{file=\"{pki.CertFile("server")}\",kind=\"own\","));
        }

        Assert.Equal(kind == ServerKind.Netcd, member.Log.Contains("a certificate expires at"));
        Assert.Equal(kind == ServerKind.Netcd, proxy.Log.Contains("a certificate expires at"));
        foreach (var group in new[] { "X25519", "P-256", "P-384", "P-521", "X448", "ffdhe2048", "ffdhe8192" })
        {
            var hello = await ProcessRunner.RunAsync(
                "openssl", ["s_client", "-connect", new Uri(client).Authority, "-tls1_3", "-groups", group], "");
            Assert.Equal((group, group is "X25519" or ['P', ..]), (group, hello.Output.Contains("BEGIN CERTIFICATE")));
        }

        Task<ProcessResult> GetAsync(string url, string from) => ProcessRunner.RunAsync(
            "curl",
            [
                "-fsS", "--noproxy", "*", "--http1.1", "--interface", from, "--cacert", pki.CaFile,
                "--cert", pki.CertFile("server"), "--key", pki.KeyFile("server"), url,
            ]);
    }

    private static string Url(string scheme) => $"{scheme}://127.0.0.1:{FreePorts.Take()}";
}
