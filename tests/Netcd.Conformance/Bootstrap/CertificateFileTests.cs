using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.TestKit;

namespace Netcd.Conformance.Bootstrap;

/// <summary>
/// All programs read certificate files in the same way: for clients, for peers, and on both sides of a proxy.
/// </summary>
public sealed class CertificateFileTests
{
    private const string Usable = "";

    [Theory]
    [InlineData("encrypted key", "k.pem", "the private key is encrypted; write it to another file")]
    [InlineData("another's key", "k.pem", "private key does not match public key")]
    [InlineData("half a key", "k.pem", "failed to find any PEM data in key input")]
    [InlineData("no certificate", "c.pem", "failed to find any PEM data in certificate input")]
    [InlineData("a key for the certificate", "c.pem", "did find a private key; PEM inputs may have been switched")]
    [InlineData("no authority", "ca.pem", "failed to find any PEM data in the trusted CA file")]
    [InlineData("a folder for the certificate", "c.pem", "is a directory")]
    public async Task Every_program_reports_the_name_of_an_unusable_file(string fault, string file, string reason)
    {
        using var directory = new TemporaryDirectory();
        Write(directory, fault, Encoding.ASCII);
        foreach (var (program, arguments) in Users(directory))
        {
            var end = await ProcessRunner.RunAsync(program, arguments);
            var text = end.Output + end.Error;
            Assert.True(end.ExitCode is 1 or 128, text);
            Assert.Contains(directory.File(file), text, StringComparison.Ordinal);
            Assert.Contains(reason, text, StringComparison.Ordinal);
            Assert.DoesNotContain("   at ", text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Every_program_accepts_files_in_UTF16()
    {
        using var directory = new TemporaryDirectory();
        Write(directory, Usable, Encoding.Unicode);
        var (peer, client) = (Url(), Url());
        await using var member = await EtcdServer.StartWithAsync(
            ServerKind.Netcd, client,
            [.. MemberFlags(directory, peer, client), .. Flags(directory, ""), .. Flags(directory, "peer-")]);
        await using var proxy = await GrpcProxy.StartAsync(
            ServerKind.Netcd, "https", client, [.. ClientFlags(directory), .. Flags(directory, "")]);

        var answer = await ProcessRunner.RunAsync(
            Programs.NetcdCtl, [$"--endpoints={proxy.ClientUrl}", .. ClientFlags(directory), "put", "a", "b"]);

        Assert.Equal("OK\n", answer.Success);
    }

    /// <summary>Members that reject the certificate only close the connection.</summary>
    [Fact]
    public async Task A_proxy_warns_about_an_expired_client_certificate()
    {
        using var directory = new TemporaryDirectory();
        Write(directory, "expired", Encoding.ASCII);
        var (address, member) = (new Uri(Url()).Authority, new Uri(Url()).Authority);
        await using var proxy = EtcdServer.Launch(
            ServerKind.Netcd, "",
            [
                "grpc-proxy", "start", $"--listen-addr={address}", $"--advertise-client-url={address}",
                $"--endpoints={member}", .. ClientFlags(directory),
            ]);
        await proxy.WaitForLogAsync("the certificate expired at", TimeSpan.FromMinutes(2));
        Assert.Contains($"\"cert-file\":\"{directory.File("c.pem")}\"", proxy.Log, StringComparison.Ordinal);
    }

    private static IEnumerable<(string Program, string[] Arguments)> Users(TemporaryDirectory directory)
    {
        var (peer, client) = (Url(), Url());
        var plain = client.Replace("https", "http", StringComparison.Ordinal);
        var address = new Uri(client).Authority;
        string[] proxy = ["grpc-proxy", "start", $"--listen-addr={address}", $"--endpoints={address}"];
        return
        [
            (Programs.Netcd, [.. MemberFlags(directory, peer.Replace("https", "http"), client), .. Flags(directory, "")]),
            (Programs.Netcd, [.. MemberFlags(directory, peer, plain), .. Flags(directory, "peer-")]),
            (Programs.Netcd, [.. proxy, .. ClientFlags(directory)]),
            (Programs.Netcd, [.. proxy, .. Flags(directory, "")]),
            (Programs.NetcdCtl, [$"--endpoints={client}", .. ClientFlags(directory), "get", "a"]),
        ];
    }

    private static string Url() => $"https://127.0.0.1:{FreePorts.Take()}";

    private static string[] MemberFlags(TemporaryDirectory directory, string peer, string client) =>
    [
        $"--data-dir={directory.File("data")}", .. StartFlags.Urls(client, peer), $"--initial-cluster=default={peer}",
    ];

    private static string[] Flags(TemporaryDirectory directory, string prefix) =>
    [
        $"--{prefix}cert-file={directory.File("c.pem")}", $"--{prefix}key-file={directory.File("k.pem")}",
        $"--{prefix}trusted-ca-file={directory.File("ca.pem")}",
    ];

    private static string[] ClientFlags(TemporaryDirectory directory) =>
    [
        $"--cert={directory.File("c.pem")}", $"--key={directory.File("k.pem")}", $"--cacert={directory.File("ca.pem")}",
    ];

    // The certificate has no common name, because a proxy must not use one with the members.
    private static void Write(TemporaryDirectory directory, string fault, Encoding encoding)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("O=netcd", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(fault == "expired" ? -1 : 1));
        var (certificateText, keyText) = (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        var password = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        File.WriteAllText(directory.File("ca.pem"), fault == "no authority" ? "" : certificateText, encoding);
        File.WriteAllText(
            directory.File("k.pem"),
            fault switch
            {
                "encrypted key" => key.ExportEncryptedPkcs8PrivateKeyPem("secret", password),
                "another's key" => other.ExportPkcs8PrivateKeyPem(),
                "half a key" => keyText[..(keyText.Length / 2)],
                _ => keyText,
            },
            encoding);
        if (fault == "a folder for the certificate")
        {
            Directory.CreateDirectory(directory.File("c.pem"));
            return;
        }

        File.WriteAllText(
            directory.File("c.pem"),
            fault switch { "no certificate" => "hello\n", "a key for the certificate" => keyText, _ => certificateText },
            encoding);
    }
}
