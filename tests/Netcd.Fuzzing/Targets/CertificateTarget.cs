using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;
using Netcd.Tls.Trust;

namespace Netcd.Fuzzing.Targets;

/// <summary>A certificate in DER, as a stranger sends it in a handshake. No signature is computed.</summary>
internal sealed class CertificateTarget() : FuzzTarget("certificate", inputBytesMax: 1024)
{
    public override IEnumerable<byte[]> Seeds()
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("*.a.b");
        names.AddIpAddress(IPAddress.Loopback);
        names.AddEmailAddress("a@a.b");
        names.AddUri(new Uri("s://u@a.b:1/p?q#f"));
        X509Extension[] extensions =
        [
            names.Build(), new X509BasicConstraintsExtension(true, true, 1, true),
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true),
            new X509EnhancedKeyUsageExtension([new Oid(Verifier.ClientUsage)], false),
            new X509AuthorityInformationAccessExtension(["h:a"], null),
            CertificateRevocationListBuilder.BuildCrlDistributionPointExtension(["h:a"]),
            Hex("2.5.29.14", "040107"), Hex("2.5.29.35", "3003800107"), Hex("2.5.29.54", "020100"),
            Hex("2.5.29.30", "302ca01a30058203612e62300a87087f000000ff00000030058603612e62a10e3005810361406230058203782e79"),
            Hex("2.5.29.32", "3006300406022a03"), Hex("2.5.29.33", "300a300806022a0306022a04"),
            Hex("2.5.29.36", "3006800101810101"),
        ];
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var rsa = RSA.Create(1024);
        foreach (var signer in new[] { X509SignatureGenerator.CreateForECDsa(ecdsa), X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pss) })
        {
            var request = new CertificateRequest(new X500DistinguishedName("CN=a,O=b"), signer.PublicKey, HashAlgorithmName.SHA256);
            Array.ForEach(extensions, request.CertificateExtensions.Add);
            using var certificate = request.Create(
                request.SubjectName, signer, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99), [1]);
            yield return certificate.RawData;
        }
    }

    protected override bool Run(byte[] input)
    {
        if (Verifier.Parse([input], isOfClient: true, out _) is not [var certificate])
        {
            return false;
        }

        // A certificate that nobody trusts is refused. As its own CA it meets all rules for chains.
        Expect(Verifier.Refuse([certificate], new CertificatePool([]), Verifier.ClientUsage, "x.a.b", certificate.NotBefore, out _) is not null);
        Certificate[] chain = [certificate, certificate, certificate, certificate];
        _ = (ChainRules.RefuseWhole(chain, Verifier.ClientUsage), HostNames.Refuse(certificate, "::1"), certificate.SubjectText);
        return true;
    }

    private static X509Extension Hex(string identifier, string value) => new(identifier, Convert.FromHexString(value), false);
}
