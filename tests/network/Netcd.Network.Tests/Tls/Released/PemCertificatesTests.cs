using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Grpc.Tls;

namespace Netcd.Tls.Tests.Released;

/// <summary>Reads certificates and keys from files as people save them.</summary>
public sealed class PemCertificatesTests
{
    private static readonly ECDsa Key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private static readonly X509Certificate2 First = Make("first");
    private static readonly X509Certificate2 Second = Make("second");

    private static readonly RSA RsaKey = RSA.Create(2048);
    private static readonly RSA OtherRsaKey = RSA.Create(2048);

    private static readonly string OfRsa = new CertificateRequest("CN=rsa", RsaKey, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
        .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1)).ExportCertificatePem();

    private static readonly string Both = $"{First.ExportCertificatePem()}\n{Second.ExportCertificatePem()}\n";

    public static TheoryData<string, byte[]> Forms => new()
    {
        { "plain",                       Encoding.ASCII.GetBytes(Both) },
        { "byte-order mark",             [0xef, 0xbb, 0xbf, .. Encoding.ASCII.GetBytes(Both)] },
        { "UTF-16 with mark",            [0xff, 0xfe, .. Encoding.Unicode.GetBytes(Both)] },
        { "UTF-16 big-endian with mark", [0xfe, 0xff, .. Encoding.BigEndianUnicode.GetBytes(Both)] },
        { "UTF-16 without mark",         Encoding.Unicode.GetBytes(Both) },
        { "CRLF",                        Encoding.ASCII.GetBytes(Both.ReplaceLineEndings("\r\n")) },
        { "text before and between",     Encoding.UTF8.GetBytes("subject=müller\n" + Both.Replace("-----\n-----", "-----\n  issuer\n-----")) },
        { "blocks on one line",          Encoding.ASCII.GetBytes(Both.Replace("-----\n-----", "----------")) },
        { "a key in front",              Encoding.ASCII.GetBytes($"{Key.ExportPkcs8PrivateKeyPem()}\n{Both}") },
        { "trusted by openssl",          Encoding.ASCII.GetBytes($"{Trusted(First)}\n{Trusted(Second)}") },
    };

    [Theory]
    [MemberData(nameof(Forms))]
    public void All_certificates_of_a_file_are_found(string form, byte[] file)
    {
        Assert.NotEmpty(form);
        Assert.Equal([First.Thumbprint, Second.Thumbprint], PemCertificates.ReadAll(new PemFile("a", file)).Select(one => one.Thumbprint));
    }

    [Theory]
    [MemberData(nameof(Forms))]
    public void The_first_certificate_gets_the_key_and_the_others_follow_it(string form, byte[] file)
    {
        Assert.NotEmpty(form);
        var (leaf, issuers) = PemCertificates.ReadPair(
            new PemFile("a", file), new PemFile("b", Encoding.Unicode.GetBytes(Key.ExportECPrivateKeyPem())));
        Assert.True(leaf.HasPrivateKey);
        Assert.Equal(First.Thumbprint, leaf.Thumbprint);
        Assert.Equal(Second.Thumbprint, Assert.Single(issuers).Thumbprint);
    }

    [Fact]
    public void Errors_in_a_pair_are_reported()
    {
        using var other = RSA.Create(2048);
        var password = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        Assert.Equal("tls: failed to find any PEM data in certificate input (certificate a, key b)", Refusal("no certificate", Both));
        Assert.Equal("tls: failed to find any PEM data in key input (certificate a, key b)", Refusal(Both, ""));
        Assert.Equal("tls: private key does not match public key (certificate a, key b)", Refusal(Both, other.ExportPkcs8PrivateKeyPem()));
        Assert.Equal(
            "tls: found a certificate rather than a key in the PEM for the private key (certificate a, key b)", Refusal(Both, Both));
        Assert.Equal(
            "tls: failed to find any PEM data in key input (certificate a, key b)",
            Refusal(Both, Key.ExportPkcs8PrivateKeyPem()[..100]));
        Assert.StartsWith("tls: failed to find certificate PEM data", Refusal(Key.ExportPkcs8PrivateKeyPem(), Both));
        Assert.StartsWith(
            "tls: the private key is encrypted;", Refusal(Both, Key.ExportEncryptedPkcs8PrivateKeyPem("secret", password)));
    }

    [Theory]
    [InlineData("PKCS #8")]
    [InlineData("PKCS #1")]
    [InlineData("after the certificate")]
    [InlineData("after the public key")]
    [InlineData("before another key")]
    public void An_RSA_certificate_gets_a_key_that_signs_for_it(string form)
    {
        var key = form switch
        {
            "PKCS #8" => RsaKey.ExportPkcs8PrivateKeyPem(),
            "PKCS #1" => RsaKey.ExportRSAPrivateKeyPem(),
            "after the certificate" => $"{OfRsa}\n{RsaKey.ExportPkcs8PrivateKeyPem()}",
            "after the public key" => $"{RsaKey.ExportSubjectPublicKeyInfoPem()}\n{RsaKey.ExportPkcs8PrivateKeyPem()}",
            _ => $"{RsaKey.ExportPkcs8PrivateKeyPem()}\n{OtherRsaKey.ExportPkcs8PrivateKeyPem()}",
        };
        using var leaf = PemCertificates.ReadPair(
            new PemFile("a", Encoding.ASCII.GetBytes(OfRsa)), new PemFile("b", Encoding.ASCII.GetBytes(key))).Leaf;
        using var signer = leaf.GetRSAPrivateKey();
        Assert.NotNull(signer);
        byte[] data = [1, 2, 3];
        var signature = signer.SignData(data, HashAlgorithmName.SHA256, RSASignaturePadding.Pss);
        Assert.True(RsaKey.VerifyData(data, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pss));
        Assert.Equal(OfRsa, leaf.ExportCertificatePem());
    }

    [Fact]
    public void A_key_on_an_unknown_curve_is_refused_like_any_other_bad_key()
    {
        var key = Key.ExportECPrivateKey();
        byte[] curve = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07];
        key[key.AsSpan().IndexOf(curve) + curve.Length - 1] = 0x7F;

        Assert.EndsWith("(certificate a, key b)", Refusal(Both, PemEncoding.WriteString("EC PRIVATE KEY", key)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_RSA_certificate_with_another_key_is_refused()
    {
        const string Mismatch = "tls: private key does not match public key (certificate a, key b)";
        Assert.Equal(Mismatch, Refusal(OfRsa, OtherRsaKey.ExportPkcs8PrivateKeyPem()));
        Assert.Equal(Mismatch, Refusal(OfRsa, OtherRsaKey.ExportRSAPrivateKeyPem()));
        Assert.Equal(Mismatch, Refusal(OfRsa, Key.ExportPkcs8PrivateKeyPem()));
        Assert.Contains("of the following types: [PUBLIC KEY]", Refusal(OfRsa, RsaKey.ExportSubjectPublicKeyInfoPem()));
    }

    [Theory]
    [InlineData("not a key",              "failed to parse private key")]
    [InlineData("wrong private exponent", "failed to parse private key")]
    [InlineData("after another key",      "private key does not match public key")]
    public void An_unusable_RSA_key_is_refused_with_Gos_text(string form, string reason)
    {
        // In PKCS #1 for 2048 bits, the private exponent lies between the offsets 277 and 532.
        var damaged = RsaKey.ExportRSAPrivateKey();
        damaged[400] ^= 1;
        var key = form switch
        {
            "not a key" => PemEncoding.WriteString("PRIVATE KEY", [1, 2, 3]),
            "wrong private exponent" => PemEncoding.WriteString("RSA PRIVATE KEY", damaged),
            _ => $"{OtherRsaKey.ExportPkcs8PrivateKeyPem()}\n{RsaKey.ExportPkcs8PrivateKeyPem()}",
        };
        Assert.Equal($"tls: {reason} (certificate a, key b)", Refusal(OfRsa, key));
    }

    private static string Refusal(string certificate, string key) => Assert.Throws<CryptographicException>(
        () => PemCertificates.ReadPair(
            new PemFile("a", Encoding.ASCII.GetBytes(certificate)), new PemFile("b", Encoding.ASCII.GetBytes(key)))).Message;

    private static X509Certificate2 Make(string name)
    {
        var request = new CertificateRequest($"CN={name}", Key, HashAlgorithmName.SHA256);
        using var signed = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadCertificate(signed.RawData);
    }

    // In the form that openssl x509 -trustout -addtrust serverAuth writes: a list of purposes follows the certificate.
    private static string Trusted(X509Certificate2 certificate) => PemEncoding.WriteString(
        "TRUSTED CERTIFICATE",
        [.. certificate.RawData, 0x30, 0x0c, 0x30, 0x0a, 0x06, 0x08, 0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x01]);
}
