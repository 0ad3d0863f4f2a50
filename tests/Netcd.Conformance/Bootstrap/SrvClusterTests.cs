using System.Net;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Bootstrap;

public sealed class SrvClusterTests
{
    private const string Domain = "members.test";

    // A name server must use its standard port, so it has a loopback address that no other test uses.
    private static readonly IPAddress NameServer = IPAddress.Parse("127.53.53.54");

    // With TLS and no CA file, the certificate must be for the domain. This one is not for the members' own names.
    [Theory]
    [InlineData("http", "_etcd-server")]
    [InlineData("https", "_etcd-server-ssl")]
    public async Task Members_of_both_programs_find_each_other_through_SRV_records(string scheme, string service)
    {
        Needs.Root();
        using var directory = new TemporaryDirectory();
        await using var names = new FakeNameServer(NameServer);
        await File.WriteAllTextAsync(directory.File("resolv.conf"), $"nameserver {NameServer}\n");
        await File.WriteAllTextAsync(directory.File("hosts"), $"127.0.0.1 localhost one.{Domain} two.{Domain}\n");
        var (one, two) = (FreePorts.Take(), FreePorts.Take());
        var pki = new TestCertificates(directory.File("pki"));
        pki.Issue("peer", Domain, server: true, client: true);
        string[] tls = scheme == "https" ? [$"--peer-cert-file={pki.CertFile("peer")}", $"--peer-key-file={pki.KeyFile("peer")}"] : [];
        names.Records[$"{service}._tcp.{Domain}"] =
            [(0, 0, (ushort)one, $"one.{Domain}"), (0, 0, (ushort)two, $"two.{Domain}")];
        await using var first = Launch(ServerKind.Go, "one", one);
        await using var second = Launch(ServerKind.Netcd, "two", two);
        await Task.WhenAll(first.WaitReadyAsync(), second.WaitReadyAsync());
        using var client = new V3Client(second.ClientUrl);
        Assert.Equal(["one", "two"], (await client.MembersAsync()).Members.Select(member => member.Name).Order());

        // The members see a name server and hosts that exist only for them. This needs root.
        EtcdServer Launch(ServerKind kind, string name, int port)
        {
            var url = $"http://127.0.0.1:{FreePorts.Take()}";
            return EtcdServer.LaunchUnder(
                [
                    "env", $"SSL_CERT_FILE={pki.CaFile}", "unshare", "--mount", "bash", "-c",
                    $"mount --bind '{directory.File("resolv.conf")}' \"$(realpath /etc/resolv.conf)\" && "
                    + $"mount --bind '{directory.File("hosts")}' /etc/hosts && exec \"$0\" \"$@\"",
                ],
                kind, url,
                [
                    $"--name={name}", $"--data-dir={directory.File(name)}", $"--listen-client-urls={url}",
                    $"--advertise-client-urls={url}", $"--listen-peer-urls={scheme}://127.0.0.1:{port}",
                    $"--initial-advertise-peer-urls={scheme}://{name}.{Domain}:{port}", $"--discovery-srv={Domain}", .. tls,
                ]);
        }
    }
}
