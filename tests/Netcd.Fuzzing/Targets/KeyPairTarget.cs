using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Tls.Files;

namespace Netcd.Fuzzing.Targets;

/// <summary>One PEM file with certificates and a key. Nearly all of its time is spent in OpenSSL.</summary>
internal sealed class KeyPairTarget() : FuzzTarget("key-pair", inputBytesMax: 2048)
{
    public override IEnumerable<byte[]> Seeds()
    {
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var rsa = RSA.Create(1024);
        var signed = new CertificateRequest("CN=a", ecdsa, HashAlgorithmName.SHA256);
        return
        [
            File(signed, ecdsa.ExportECPrivateKeyPem()),
            File(signed, ecdsa.ExportPkcs8PrivateKeyPem()),
            File(new CertificateRequest("CN=a", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1), rsa.ExportRSAPrivateKeyPem()),
        ];
    }

    protected override bool Run(byte[] input)
    {
        try
        {
            var file = new LoadedFile("pair.pem", input);
            using var key = new CertifiedKey(file, file).Key.Open();
            Expect(!key.IsInvalid);
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static byte[] File(CertificateRequest request, string key)
    {
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        return Encoding.ASCII.GetBytes($"{certificate.ExportCertificatePem()}\n{key}\n");
    }
}
