using System.Security.Cryptography;
using System.Text;
using Netcd.Tls.Files;
using Netcd.Tls.Tests.Support;

namespace Netcd.Tls.Tests.Files;

public sealed class CertifiedKeyTests
{
    private const string Mismatch = "tls: private key does not match public key (certificate a, key b)";

    [Theory]
    [InlineData("RSA")]
    [InlineData("nistP256")]
    [InlineData("Ed25519")]
    public void The_first_key_counts_in_any_form_under_any_label(string kind)
    {
        var own = new Party("own") { Key = PartyKey.Of(kind) };
        var other = new Party("other") { Key = PartyKey.Of(kind == "RSA" ? "RSA 1024" : kind) };
        byte[][] forms = kind switch
        {
            "RSA" => [own.Key.Pkcs8, ((RSA)own.Key.Framework).ExportRSAPrivateKey()],
            "nistP256" => [own.Key.Pkcs8, ((ECDsa)own.Key.Framework).ExportECPrivateKey()],
            _ => [own.Key.Pkcs8],
        };

        foreach (var label in new[] { "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ECDSA PRIVATE KEY", "ENCRYPTED PRIVATE KEY" })
        {
            foreach (var key in forms.Select(form => PemEncoding.WriteString(label, form) + "\n"))
            {
                Assert.Equal("own", Read(own.Pem, $"{PemEncoding.WriteString("EC PARAMETERS", [5, 0])}\n{own.Pem}{key}{other.KeyPem}").Leaf.CommonName);
                Assert.Equal(Mismatch, Assert.Throws<CryptographicException>(() => Read(own.Pem, other.KeyPem + key)).Message);
            }
        }
    }

    [Theory]
    [InlineData("-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n")]
    [InlineData("-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----\n")]
    [InlineData("-----BEGIN EC PRIVATE KEY-----\r\nProc-Type: 4,ENCRYPTED\r\nDEK-Info: DES-EDE3-CBC,00\r\n\r\nAAAA\r\n-----END EC PRIVATE KEY-----")]
    public void An_encrypted_key_of_either_form_is_named(string key) => Assert.StartsWith(
        "tls: the private key is encrypted;", Assert.Throws<CryptographicException>(() => Read(new Party("own").Pem, key)).Message);

    [Fact]
    public void A_CA_that_is_commented_out_or_cut_off_is_not_trusted_and_hides_no_other()
    {
        var (off, cut, on) = (new Party("off"), new Party("cut"), new Party("on"));
        var file = $"# {off.Pem}{off.Pem.TrimEnd()} off\n{off.Pem.Insert(27, " note: off")}{cut.Pem[..200]}\n{on.Pem.Replace("CERTIFICATE", "CA")}{on.KeyPem}";

        var pool = CertificateFile.ReadAuthorities(new LoadedFile("ca", Encoding.ASCII.GetBytes(file)));

        Assert.Equal("on", Assert.Single(pool.All).CommonName);
    }

    [Fact]
    public void A_file_without_an_end_is_refused() =>
        Assert.Contains("file too large", Assert.Throws<IOException>(() => LoadedFile.Read("/dev/zero")).Message);

    private static CertifiedKey Read(string certificate, string key) =>
        new(new LoadedFile("a", Encoding.ASCII.GetBytes(certificate)), new LoadedFile("b", Encoding.ASCII.GetBytes(key)));
}
