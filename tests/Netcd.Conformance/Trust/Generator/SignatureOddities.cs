using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of keys and signatures.</summary>
internal static class SignatureOddities
{
    public static readonly Oddity[] All =
    [
        new("an RSA key of 1024 bits", pki => pki.Any().Key = pki.NewKey(PoolKeyKind.Rsa1024), 3),
        new("one kind of key for all", pki =>
        {
            var kind = pki.Pick(PoolKeyKind.Ed25519, PoolKeyKind.Rsa2048, PoolKeyKind.P384, PoolKeyKind.P521);
            pki.Path.ToList().ForEach(one => one.Key = pki.NewKey(kind));
        }, 2),
        new("a hash for RSA", pki => SignWith(pki, pki.Any(), PoolKeyKind.Rsa2048, SignatureMethod.Pkcs1(
            pki.Choose("MD5", "SHA1", "SHA1", "RIPEMD160", "SHA256", "SHA384", "SHA512", "SHA3-256"),
            withNull: pki.Percent(80))), 4),
        new("a hash for ECDSA", pki => SignWith(
            pki, pki.Any(), pki.Choose(PoolKeyKind.P256, PoolKeyKind.P256, PoolKeyKind.P384, PoolKeyKind.P521), SignatureMethod.Ecdsa(
                pki.Choose("SHA1", "SHA256", "SHA384", "SHA512", "SHA3-256"), withNull: pki.Percent(15))), 4),
        new("PSS", Pss, 4),
        new("a wrong signature", pki => pki.Any().Assemble = (content, algorithm, signature) =>
            Der.Sequence(content, algorithm, Der.Bits([.. signature[..^1], (byte)(signature[^1] ^ 1)])), 3),
        new("signed by another key under the issuer's name", pki =>
        {
            var one = pki.AnyIssued();
            one.Issuer = one.Issuer.Again("other");
            one.Issuer.Key = pki.NewKey(pki.Percent(70) ? one.Issuer.Key.Kind : null);
        }, 2),
        new("a malformed signature", Malformed, 2),
        new("a length that is not DER", LongLength),
    ];

    /// <summary>Gives the issuer a key for the method. If another oddity changes that key, the method goes.</summary>
    public static void SignWith(Pki pki, CertificateDraft one, PoolKeyKind kind, SignatureMethod method)
    {
        if (one.Issuer.Key.Kind != kind)
        {
            one.Issuer.Key = pki.NewKey(kind);
        }

        pki.Note(method.Name);
        one.Method = key => key.Kind == kind ? method : SignatureMethod.UsualFor(key);
    }

    private static void Pss(Pki pki)
    {
        var (hash, hashBytes) = pki.Choose(("SHA1", 20), ("SHA256", 32), ("SHA256", 32), ("SHA384", 48), ("SHA512", 64));
        var salt = pki.Percent(65) ? hashBytes : pki.Choose(0, 20, 256 - hashBytes - 2);
        var method = SignatureMethod.Pss(
            hash, pki.Percent(85) ? hash : pki.Choose("SHA1", "SHA512"), pki.Percent(30) ? hashBytes : salt, salt);
        SignWith(pki, pki.Any(), PoolKeyKind.Rsa2048, method);
    }

    // The outermost length gets a leading zero. OpenSSL reads that, and would hand on the corrected form.
    private static void LongLength(Pki pki)
    {
        pki.IsAlone = true;
        pki.Leaf.Assemble = (content, algorithm, bits) => Der.Sequence(content, algorithm, Der.Bits(bits)) is [var tag, var size, .. var rest]
            ? [tag, (byte)(size + 1), 0, .. rest]
            : [];
    }

    private static void Malformed(Pki pki)
    {
        var other = SignatureMethod.Pkcs1("SHA512").Identifier;
        pki.AnyToDamage().Assemble = pki.PickNamed<Func<byte[], byte[], byte[], byte[]>>(
            ("empty", (content, algorithm, _) => Der.Sequence(content, algorithm, Der.Bits([]))),
            ("a byte too many", (content, algorithm, bits) => Der.Sequence(content, algorithm, Der.Bits([.. bits, 0]))),
            ("another algorithm outside", (content, _, bits) => Der.Sequence(content, other, Der.Bits(bits))),
            ("a field after it", (content, algorithm, bits) =>
                Der.Sequence(content, algorithm, Der.Bits(bits), Der.Null)),
            ("bytes after the certificate", (content, algorithm, bits) =>
                [.. Der.Sequence(content, algorithm, Der.Bits(bits)), .. Der.Null]));
    }
}
