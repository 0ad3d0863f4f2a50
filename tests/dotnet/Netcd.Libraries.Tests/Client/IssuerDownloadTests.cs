using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Client.Tests;

public sealed class IssuerDownloadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_missing_issuer_is_not_fetched_from_the_address_in_the_certificate(bool isUnverified)
    {
        using var issuers = new TcpListener(IPAddress.Loopback, 0);
        issuers.Start();
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var serving = RefuseAsync(server, CertificateNaming($"http://{issuers.LocalEndpoint}/issuer.cer"));
        await using var client = new EtcdClient(
            new EtcdClientOptions
            {
                Endpoints = [$"https://{server.LocalEndpoint}"],
                FailsFast = true,
                CommandTimeout = TimeSpan.FromSeconds(30),
                Tls = new EtcdTlsOptions { InsecureSkipVerify = isUnverified },
            });
        await Assert.ThrowsAsync<EtcdException>(() => client.Kv.GetAsync("k"));
        await serving;
        Assert.False(issuers.Pending());
    }

    // Closes the connection after the handshake, whether it succeeds or not.
    private static async Task RefuseAsync(TcpListener server, X509Certificate2 certificate)
    {
        using var connection = await server.AcceptTcpClientAsync();
        server.Stop();
        await using var tls = new SslStream(connection.GetStream());
        try
        {
            await tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    // Offline, because otherwise the server would download the issuer itself.
                    ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
                });
        }
        catch (Exception refused) when (refused is AuthenticationException or IOException)
        {
            // Expected: the client does not trust the server.
        }
    }

    private static X509Certificate2 CertificateNaming(string issuer)
    {
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([], [issuer]));
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.Create(
            new X500DistinguishedName("CN=unknown"), X509SignatureGenerator.CreateForECDsa(issuerKey),
            DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1), [1]);
        return certificate.CopyWithPrivateKey(key);
    }
}
