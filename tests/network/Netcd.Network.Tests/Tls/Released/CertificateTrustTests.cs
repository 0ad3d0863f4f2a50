using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Tls;

namespace Netcd.Tls.Tests.Released;

/// <summary>Tests which certificates are trusted in the cases where Go and the framework differ.</summary>
public sealed class CertificateTrustTests
{
    private const string AnyUsage = "2.5.29.37.0";

    private static readonly Authority Root = new("root");
    private static readonly Authority Issuing = new("issuing", Root);

    [Fact]
    public void Every_certificate_of_the_CA_file_is_trusted()
    {
        using var leaf = Issuing.Sign("leaf");
        Assert.Null(Refusal(leaf, [Issuing.Certificate]));
        Assert.Null(Refusal(leaf, [Issuing.Certificate, Root.Certificate]));
        Assert.Equal("certificate signed by unknown authority", Refusal(leaf, [Root.Certificate]));
        Assert.Equal("certificate signed by unknown authority", Refusal(leaf, [new Authority("other").Certificate]));
    }

    [Fact]
    public void Certificates_above_a_trusted_one_are_ignored()
    {
        using var leaf = Issuing.Sign("leaf");
        Assert.Null(Refusal(leaf, [Issuing.Certificate], sent: [Issuing.Certificate, Root.Certificate]));
        Assert.NotNull(Refusal(leaf, [new Authority("other").Certificate], sent: [Issuing.Certificate, Root.Certificate]));
    }

    [Fact]
    public void If_two_CAs_have_the_same_name_the_matching_one_is_used()
    {
        var (old, renewed) = (new Authority("same", hasKeyId: false), new Authority("same", hasKeyId: false));
        foreach (var authority in new[] { old, renewed })
        {
            using var leaf = authority.Sign("leaf");
            Assert.Null(Refusal(leaf, [old.Certificate, renewed.Certificate]));
            Assert.Null(Refusal(leaf, [renewed.Certificate, old.Certificate]));
        }

        using var stranger = new Authority("same", hasKeyId: false).Sign("leaf");
        Assert.StartsWith(
            "certificate signed by unknown authority (possibly because of \"crypto/rsa: verification error\"", Refusal(stranger, [old.Certificate, renewed.Certificate]));
    }

    [Theory]
    [InlineData(CertificateTrust.ClientUsage, null)]
    [InlineData(AnyUsage, null)]
    [InlineData(CertificateTrust.ServerUsage, "certificate specifies an incompatible key usage")]
    public void A_certificate_is_accepted_only_for_its_usage(string usage, string? refusal)
    {
        using var leaf = Root.Sign("leaf", usage);
        Assert.Equal(refusal, Refusal(leaf, [Root.Certificate]));
    }

    [Fact]
    public void SHA1_signatures_are_accepted_only_on_the_trusted_certificate()
    {
        var old = new Authority("old", isWeak: true);
        using var leaf = old.Sign("leaf");
        using var weak = old.Sign("leaf", isWeak: true);
        Assert.Null(Refusal(leaf, [old.Certificate]));
        Assert.Contains("cannot verify signature: insecure algorithm SHA1-RSA", Refusal(weak, [old.Certificate]));
        Assert.Equal(
            "is signed with SHA-1, which is no longer accepted", OwnCertificate.FaultOf(weak, DateTimeOffset.UtcNow));
    }

    [Fact]
    public void The_common_name_is_found_anywhere_in_the_subject()
    {
        using var plain = Root.Sign("CN=a,O=b");
        using var multiple = Root.Sign(TwoNamesInOne);
        using var without = Root.Sign("O=b");
        Assert.Equal(["a", "a", ""], new[] { plain, multiple, without }.Select(Subject.CommonName));
    }

    // CN=a+OU=c, which the framework cannot build from text.
    private static X500DistinguishedName TwoNamesInOne
    {
        get
        {
            var writer = new AsnWriter(AsnEncodingRules.DER);
            using (writer.PushSequence())
            using (writer.PushSetOf())
            {
                foreach (var (type, value) in new[] { ("2.5.4.3", "a"), ("2.5.4.11", "c") })
                {
                    using (writer.PushSequence())
                    {
                        writer.WriteObjectIdentifier(type);
                        writer.WriteCharacterString(UniversalTagNumber.UTF8String, value);
                    }
                }
            }

            return new X500DistinguishedName(writer.Encode());
        }
    }

    /// <param name="leaf">The other side's certificate.</param>
    /// <param name="authorities">The trusted CA certificates.</param>
    /// <param name="sent">The certificates that the other side sends in addition.</param>
    private static string? Refusal(
        X509Certificate2 leaf, X509Certificate2Collection authorities, X509Certificate2Collection? sent = null)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy = CertificateTrust.Policy(authorities, CertificateTrust.ClientUsage);
        chain.ChainPolicy.ExtraStore.AddRange(sent ?? []);
        chain.Build(leaf);
        return CertificateTrust.Refuse(leaf, chain);
    }

    private sealed class Authority
    {
        private static readonly RSA LeafKey = RSA.Create(2048);

        private readonly RSA _key = RSA.Create(2048);

        public Authority(string name, Authority? issuer = null, bool hasKeyId = true, bool isWeak = false)
        {
            var request = new CertificateRequest(
                $"CN={name}", _key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
            if (hasKeyId)
            {
                request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
            }

            var (begin, end) = (DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(2));
            Certificate = issuer is null
                ? request.Create(request.SubjectName, Generator(isWeak), begin, end, [1])
                : request.Create(
                    issuer.Certificate.SubjectName, issuer.Generator(), begin.AddHours(1), end.AddHours(-1), [1, 2]);
        }

        public X509Certificate2 Certificate { get; }

        public X509Certificate2 Sign(
            string name, string usage = CertificateTrust.ClientUsage, bool isWeak = false) =>
            Sign(new X500DistinguishedName(name.Contains('=', StringComparison.Ordinal) ? name : $"CN={name}"), usage, isWeak);

        public X509Certificate2 Sign(
            X500DistinguishedName name, string usage = CertificateTrust.ClientUsage, bool isWeak = false)
        {
            var request = new CertificateRequest(name, LeafKey, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
            return request.Create(
                Certificate.SubjectName, Generator(isWeak), DateTimeOffset.UtcNow.AddDays(-1),
                DateTimeOffset.UtcNow.AddDays(1), [3, 4]);
        }

        private X509SignatureGenerator Generator(bool isWeak = false) =>
            isWeak ? new Sha1Generator(_key) : X509SignatureGenerator.CreateForRSA(_key, RSASignaturePadding.Pkcs1);
    }

    // The framework no longer signs certificates with SHA-1.
    private sealed class Sha1Generator(RSA key) : X509SignatureGenerator
    {
        private static readonly byte[] Sha1WithRsa =
            [0x30, 0x0d, 0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x05, 0x05, 0x00];

        public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) => Sha1WithRsa;

        public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm) =>
            key.SignData(data, HashAlgorithmName.SHA1, RSASignaturePadding.Pkcs1);

        protected override PublicKey BuildPublicKey() => CreateForRSA(key, RSASignaturePadding.Pkcs1).PublicKey;
    }
}
