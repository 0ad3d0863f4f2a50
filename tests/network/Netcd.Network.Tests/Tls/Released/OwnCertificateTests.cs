using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Grpc.Tls;
using Netcd.Tls.Files;

namespace Netcd.Tls.Tests.Released;

public sealed class OwnCertificateTests
{
    private static readonly DateTimeOffset First = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Last = First.AddDays(1);

    [Fact]
    public void Reasons_why_others_reject_the_certificate_are_reported()
    {
        using var certificate = Make();
        Assert.Null(OwnCertificate.FaultOf(certificate, First));
        Assert.Null(OwnCertificate.FaultOf(certificate, Last));
        Assert.Equal(
            "is not valid before 2026-01-01T00:00:00Z", OwnCertificate.FaultOf(certificate, First.AddSeconds(-1)));
        Assert.Equal("expired at 2026-01-02T00:00:00Z", OwnCertificate.FaultOf(certificate, Last.AddSeconds(1)));
    }

    [Fact]
    public void Members_that_were_released_with_a_PemFile_still_take_it()
    {
        using var certificate = Make();
        using var key = certificate.GetECDsaPrivateKey()!;
        var file = new PemFile("a.crt", Encoding.ASCII.GetBytes(certificate.ExportCertificatePem()));

        Assert.Equal(Last, CertificateFile.ReadFirst(file).NotAfter);
        Assert.Equal(Last, new CertifiedKey(file, new PemFile("a.key", Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem()))).Leaf.NotAfter);
    }

    private static X509Certificate2 Make()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=m", key, HashAlgorithmName.SHA256).CreateSelfSigned(First, Last);
    }
}
