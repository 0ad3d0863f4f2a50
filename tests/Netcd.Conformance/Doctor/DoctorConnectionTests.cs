using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.TestKit;

namespace Netcd.Conformance.Doctor;

/// <summary>Certificates, and endpoints that are not what the user thinks.</summary>
public sealed class DoctorConnectionTests
{
    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_refused_certificate_comes_with_its_reason(string kind)
    {
        using var directory = new TemporaryDirectory();
        var pki = new TestCertificates(directory.File("pki")).WithKubeadmSet();
        var foreign = new TestCertificates(directory.File("foreign"), "other-ca").WithKubeadmSet();
        pki.Issue("old", "old", server: false, client: true, DateTimeOffset.UtcNow.AddDays(-1));
        pki.Issue("only-server", "web", server: true, client: false);
        var url = $"https://127.0.0.1:{FreePorts.Take()}";
        await using var server = await EtcdServer.StartWithAsync(
            Enum.Parse<ServerKind>(kind), url,
            [
                $"--data-dir={directory.File("data")}", $"--listen-client-urls={url}", $"--advertise-client-urls={url}",
                $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}", "--initial-advertise-peer-urls=http://127.0.0.1:1",
                "--initial-cluster=default=http://127.0.0.1:1", DoctorRun.NoSyncs, .. pki.ServerFlags,
            ]);
        var trust = $"--cacert={pki.CaFile}";
        var good = pki.ClientFlags("healthcheck-client");

        (await DoctorRun.AtAsync(url, trust)).Names(2, "certificate-refused", "client certificate is needed");
        (await DoctorRun.AtAsync(url, pki.ClientFlags("old"))).Names(2, "certificate-expired", "client certificate has");
        (await DoctorRun.AtAsync(url, pki.ClientFlags("only-server"))).Names(2, "certificate-refused", "not for clients");
        (await DoctorRun.AtAsync(url, [.. foreign.ClientFlags("healthcheck-client"), trust]))
            .Names(2, "certificate-refused", "from another CA");
        (await DoctorRun.AtAsync(url, foreign.ClientFlags("healthcheck-client")))
            .Names(2, "certificate-refused", "not from a CA that this client trusts", "issued by CN=etcd-ca");
        (await DoctorRun.AtAsync(url.Replace("https:", "http:", StringComparison.Ordinal))).Names(2, "wrong-scheme", "needs TLS");

        pki.Issue("server", "node-1", server: true, client: true, DateTimeOffset.UtcNow.AddDays(10));
        (await DoctorRun.AtAsync(url, good)).Names(1, "certificate-expires", "CN=node-1 expires in 10 days");
        pki.Issue("server", "node-1", server: true, client: true, DateTimeOffset.UtcNow.AddDays(-1));
        (await DoctorRun.AtAsync(url, good)).Names(2, "certificate-expired", $"The certificate of {url} has expired");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_member_with_a_peer_certificate_from_another_CA_is_named(string kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(
            ClusterOptions.Of(Enum.Parse<ServerKind>(kind), 3) with
            {
                Tls = true,
                Flags = [DoctorRun.NoSyncs, "--peer-cert-allowed-cn=node-1"],
            });
        var guarded = await DoctorRun.OfAsync(cluster);
        var foreign = new TestCertificates(cluster.PathOf("foreign")).WithKubeadmSet();
        var sick = cluster.Members[2];
        await sick.StopAsync();
        sick.OwnFlags = [$"--peer-cert-file={foreign.CertFile("peer")}", $"--peer-key-file={foreign.KeyFile("peer")}"];
        sick.Launch();
        await cluster.Members[0].Server.WaitForLogAsync("unknown authority", TimeSpan.FromMinutes(1));
        await cluster.LeaderAmongAsync(cluster.Members.Take(2));

        (await DoctorRun.OfAsync(cluster)).Names(1, "peer-certificate", "of m3", "from another CA");
        guarded.IsHealthy();
        Assert.Empty(guarded.Each("notes", "rule"));
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task The_other_ports_of_a_member_are_told_from_its_client_port(string kind)
    {
        var metrics = $"http://127.0.0.1:{FreePorts.Take()}";
        await using var cluster = await DoctorRun.StartAsync(kind, 1, $"--listen-metrics-urls={metrics}");
        var member = cluster.Members[0];

        (await DoctorRun.AtAsync(metrics)).Names(2, "wrong-port", "serves metrics");
        var peer = await DoctorRun.AtAsync(member.PeerUrl);

        // Go's etcd serves gRPC on its peer port too. Either way, the member is found and examined.
        Assert.Equal(kind == "Go" ? [] : ["wrong-port"], peer.Each("findings", "rule"));
        Assert.Contains($"leader at {member.ClientUrl}", peer.Result.Output, StringComparison.Ordinal);
        (await DoctorRun.AtAsync(member.ClientUrl.Replace("http:", "https:", StringComparison.Ordinal)))
            .Names(2, "wrong-scheme", "does not use TLS");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_peer_port_that_was_moved_to_TLS_needs_its_new_URL_in_the_list(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1);
        var pki = new TestCertificates(cluster.PathOf("pki")).WithKubeadmSet();
        var member = cluster.Members[0];
        await member.StopAsync();
        member.PeerUrl = member.PeerUrl.Replace("http:", "https:", StringComparison.Ordinal);
        member.OwnFlags = [$"--peer-cert-file={pki.CertFile("peer")}", $"--peer-key-file={pki.KeyFile("peer")}"];
        await member.StartAsync();

        await DoctorRun.FollowAsync((await DoctorRun.OfAsync(cluster)).Names(1, "peer-url", "uses TLS")["next"]![0]!);

        (await DoctorRun.OfAsync(cluster)).IsHealthy();
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_gRPC_proxy_is_named_as_such(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1);
        await using var proxy = await GrpcProxy.StartAsync(Enum.Parse<ServerKind>(kind), cluster.Members[0].ClientUrl);

        (await DoctorRun.AtAsync(proxy.ClientUrl)).Names(1, "incomplete", "is a gRPC proxy");
    }

    [Theory]
    [InlineData("HTTP/1.1 404 Not Found\r\nServer: nginx\r\nContent-Length: 0\r\n\r\n", "calls itself nginx")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 5\r\nConnection: close\r\n\r\nhello", "HTTP status 200")]
    [InlineData("SSH-2.0-OpenSSH_9.2\r\n", "neither gRPC nor HTTP")]
    public async Task Another_program_is_not_etcd(string answer, string evidence)
    {
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        async Task AnswerAsync(Socket socket)
        {
            using var stream = new NetworkStream(socket, ownsSocket: true);
            _ = await stream.ReadAsync(new byte[4096]);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
            socket.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(Stream.Null);
        }

        var run = DoctorRun.AtAsync($"{listener.LocalEndpoint}");
        while (listener.AcceptSocketAsync() is var next && await Task.WhenAny(run, next) == next)
        {
            _ = AnswerAsync(await next);
        }

        (await run).Names(2, "not-etcd", "is not etcd", evidence);
    }
}
