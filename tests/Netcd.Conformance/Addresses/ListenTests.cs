using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Addresses;

/// <summary>Tests which connections a member accepts on the addresses in its flags.</summary>
public sealed class ListenTests
{
    [Theory]
    [InlineData(ServerKind.Go, "0.0.0.0")]
    [InlineData(ServerKind.Go, "[::]")]
    [InlineData(ServerKind.Netcd, "0.0.0.0")]
    [InlineData(ServerKind.Netcd, "[::]")]
    public async Task A_wildcard_address_accepts_both_versions_of_IP(ServerKind kind, string host)
    {
        Needs.IPv6();
        var (client, peer, metrics) = (FreePorts.Take(), FreePorts.Take(), FreePorts.Take());
        await using var member = new ListeningMember(
            kind, $"http://127.0.0.1:{peer}", $"--listen-client-urls=http://{host}:{client}",
            $"--advertise-client-urls=http://127.0.0.1:{client}", $"--listen-peer-urls=http://{host}:{peer}",
            $"--listen-metrics-urls=http://{host}:{metrics}");
        await member.Server.WaitReadyAsync();
        using var http = new HttpClient();
        foreach (var address in new[] { "127.0.0.1", "[::1]" })
        {
            await http.GetStringAsync(new Uri($"http://{address}:{client}/health"));
            await http.GetStringAsync(new Uri($"http://{address}:{peer}/version"));
            await http.GetStringAsync(new Uri($"http://{address}:{metrics}/metrics"));
        }
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task One_port_serves_http_and_https(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var certificates = new TestCertificates(directory.File("pki")).WithKubeadmSet();
        var port = FreePorts.Take();
        await using var member = new ListeningMember(
            kind, peerUrl: null, $"--listen-client-urls=http://127.0.0.1:{port},https://127.0.0.1:{port}",
            $"--advertise-client-urls=http://127.0.0.1:{port}", $"--cert-file={certificates.CertFile("server")}",
            $"--key-file={certificates.KeyFile("server")}");
        await member.Server.WaitReadyAsync();
        await new Etcdctl($"http://127.0.0.1:{port}").OkAsync("put", "k", "v");
        Assert.Equal(
            "k\nv\n",
            await new Etcdctl($"https://127.0.0.1:{port}", $"--cacert={certificates.CaFile}").OkAsync("get", "k"));
        await AssertHealthyAsync(port, certificates);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task One_port_without_gRPC_serves_http_and_https(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var certificates = new TestCertificates(directory.File("pki")).WithKubeadmSet();
        var (grpc, web) = (FreePorts.Take(), FreePorts.Take());
        await using var member = new ListeningMember(
            kind, peerUrl: null, $"--listen-client-urls=http://127.0.0.1:{grpc}",
            $"--advertise-client-urls=http://127.0.0.1:{grpc}",
            $"--listen-client-http-urls=https://127.0.0.1:{web},http://127.0.0.1:{web}",
            $"--cert-file={certificates.CertFile("server")}", $"--key-file={certificates.KeyFile("server")}");
        await member.Server.WaitReadyAsync();
        await AssertHealthyAsync(web, certificates);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_duplicate_URL_is_used_once(ServerKind kind)
    {
        var (client, peer, metrics) = (FreePorts.Take(), FreePorts.Take(), FreePorts.Take());
        await using var member = new ListeningMember(
            kind, $"http://127.0.0.1:{peer}", [.. StartFlags.Urls(Twice(client), Twice(peer)), $"--listen-metrics-urls={Twice(metrics)}"]);
        await member.Server.WaitReadyAsync();
        using var api = new V3Client($"http://127.0.0.1:{client}");
        var listed = Assert.Single((await api.MembersAsync()).Members);
        Assert.Equal($"http://127.0.0.1:{peer}", Assert.Single(listed.PeerURLs));
        Assert.Equal($"http://127.0.0.1:{client}", Assert.Single(listed.ClientURLs));
    }

    /// <summary>If the system chooses a port, users find it in the log.</summary>
    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task The_log_contains_the_port_that_the_system_chose(ServerKind kind)
    {
        await using var member = new ListeningMember(
            kind, peerUrl: null, "--listen-client-urls=http://127.0.0.1:0",
            $"--advertise-client-urls=http://127.0.0.1:{FreePorts.Take()}");
        await member.Server.WaitReadyAsync();
        var line = member.Server.Log.Split('\n')
            .Single(static line => line.Contains("serving client traffic", StringComparison.Ordinal));
        var address = line.Split("\"address\":\"")[1].Split('"')[0];
        Assert.DoesNotMatch(":0$", address);
        await new Etcdctl(address).OkAsync("put", "k", "v");
    }

    private static async Task AssertHealthyAsync(int port, TestCertificates certificates)
    {
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = certificates.TrustOptions });
        foreach (var scheme in new[] { "http", "https" })
        {
            // One of several listeners may open a moment after the first.
            await Eventually.UntilAsync($"no answer to {scheme}", async () =>
            {
                try
                {
                    return (await http.GetStringAsync(new Uri($"{scheme}://127.0.0.1:{port}/health"))).Contains("true");
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            });
        }
    }

    private static string Twice(int port) => $"http://127.0.0.1:{port},http://127.0.0.1:{port}";
}
