using System.Numerics;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Tests.Support;

namespace Netcd.Tls.Tests.Serving;

public sealed class ServerHandshakeTests : IDisposable
{
    private readonly TlsFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("Ed25519",  SslProtocols.Tls12)]
    [InlineData("Ed25519",  SslProtocols.Tls13)]
    [InlineData("nistP521", SslProtocols.Tls12)]
    [InlineData("RSA",      SslProtocols.Tls13)]
    public void Both_sides_may_have_any_of_Gos_keys(string key, SslProtocols version)
    {
        _files.Write("server", _files.Leaf("server", key));
        _files.Write("client", _files.Leaf("client", key));

        Assert.Null(_files.Shake(_files.Serve(_files.Server with { MaxVersion = version })).Refusal);
    }

    [Fact]
    public void The_certificate_file_is_sent_as_it_is_even_with_weak_and_unrelated_CAs()
    {
        var old = new Party("old", null, X509Parts.Ca) { Key = PartyKey.Of("RSA 1024") };
        var crossSigned = new Party("root", old, X509Parts.Ca)
        {
            Key = _files.Root.Key, Signer = old.Key.Signing("300d06092a864886f70d0101050500", "SHA1"),
        };
        Party[] chain = [_files.Leaf("server"), _files.Root, old, crossSigned];
        _files.Write("server", chain);
        _files.Write("client", chain);

        var (sent, _, refusal) = _files.Shake(_files.Serve());

        Assert.Null(refusal);
        Assert.Equal(chain.Select(one => one.Raw), sent);
    }

    [Fact]
    public void GCM_is_preferred_to_CBC_in_whichever_order_they_are_named()
    {
        string[] suites = ["TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"];
        var server = _files.Serve(_files.Server with { CipherSuites = suites, MaxVersion = SslProtocols.Tls12 });

        Assert.Equal(suites[1], _files.Shake(server).Suite);
        Assert.Equal(suites[0], _files.Shake(server, _files.Client with { CipherSuites = [suites[0]] }).Suite);
    }

    [Fact]
    public void A_new_revocation_list_counts_although_it_has_the_old_length_and_time()
    {
        WriteList(7);
        var server = _files.Serve(_files.Server with { CrlFile = _files.At("crl") });
        Assert.Null(_files.Shake(server).Refusal);
        var length = new FileInfo(_files.At("crl")).Length;

        WriteList(2);

        Assert.Equal(length, new FileInfo(_files.At("crl")).Length);
        Assert.Equal("transport: certificate serial 02 revoked", _files.Shake(server).Refusal);
    }

    [Fact]
    public void A_list_in_PEM_counts_whatever_follows_it()
    {
        WriteList(7);
        var server = _files.Serve(_files.Server with { CrlFile = _files.At("crl") });
        Assert.Null(_files.Shake(server).Refusal);

        WriteList(2);
        var list = PemEncoding.WriteString("X509 CRL", File.ReadAllBytes(_files.At("crl")));
        File.WriteAllText(_files.At("crl"), $"{list}\n{_files.Root.Pem}{PemEncoding.WriteString("X509 CRL", [1])}");

        Assert.EndsWith("02 revoked", _files.Shake(server).Refusal);
    }

    [Fact]
    public void A_file_that_is_not_exactly_a_list_refuses_everybody()
    {
        WriteList(7);
        var server = _files.Serve(_files.Server with { CrlFile = _files.At("crl") });
        Assert.Null(_files.Shake(server).Refusal);
        var request = new CertificateRequest("CN=a", (ECDsa)_files.Root.Key.Framework, HashAlgorithmName.SHA256).CreateSigningRequest();

        foreach (var file in new[] { [.. File.ReadAllBytes(_files.At("crl")), 10], request, _files.Root.Raw })
        {
            File.WriteAllBytes(_files.At("crl"), file);
            Assert.StartsWith("x509: malformed crl", _files.Shake(server).Refusal);
        }
    }

    [Fact]
    public void Only_the_serial_numbers_of_certificates_that_the_client_sends_can_be_revoked()
    {
        WriteList(_files.Root.Serial);
        var server = _files.Serve(_files.Server with { CrlFile = _files.At("crl") });
        Assert.Null(_files.Shake(server).Refusal);

        _files.Write("client", _files.Leaf("client", serial: _files.Root.Serial));
        Assert.EndsWith("01 revoked", _files.Shake(server).Refusal);
        _files.Write("client", _files.Leaf("client"), _files.Root);
        Assert.EndsWith("01 revoked", _files.Shake(server).Refusal);
    }

    [Fact]
    public void A_wildcard_in_the_allow_list_admits_that_very_name()
    {
        var server = _files.Serve(_files.Server with { AllowedHostnames = ["*.etcd.local"] });

        _files.Write("client", new Party("a", _files.Root, X509Parts.San("DNS:*.etcd.local")));
        Assert.Null(_files.Shake(server).Refusal);
        _files.Write("client", new Party("a", _files.Root, X509Parts.San("DNS:a.etcd.local")));
        Assert.Equal("client certificate authentication failed", _files.Shake(server).Refusal);
    }

    [Fact]
    public void A_CA_file_whose_names_do_not_fit_into_a_handshake_still_works()
    {
        var others = Enumerable.Range(0, 1000).Select(i => new Party($"{i:D60}") { Key = _files.Root.Key });
        _files.Write("ca", [.. others, _files.Root]);

        Assert.Null(_files.Shake(_files.Serve()).Refusal);
    }

    // RSA signatures have a fixed length.
    private void WriteList(byte serial)
    {
        var list = new CertificateRevocationListBuilder();
        list.AddEntry([serial], Party.Now);
        File.WriteAllBytes(_files.At("crl"), list.Build(
            new X500DistinguishedName("CN=root"), PartyKey.Rsa, BigInteger.One, Party.Now.AddDays(1), HashAlgorithmName.SHA256,
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1]), Party.Now));
        File.SetLastWriteTimeUtc(_files.At("crl"), DateTime.UnixEpoch);
    }
}
