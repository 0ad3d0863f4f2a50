using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Native.Tls;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Files;

/// <summary>
/// An RSA, ECDSA or Ed25519 key that belongs to a certificate. As in Go, the content tells whether it is in PKCS #1,
/// PKCS #8 or SEC 1, because tools write any of them under any label.
/// </summary>
internal sealed class PrivateKey
{
    private const string Malformed = "tls: failed to parse private key";
    private const string Mismatch = "tls: private key does not match public key";

    private readonly RSA? _rsa;
    private readonly ECDsa? _ecdsa;
    private readonly byte[]? _ed25519Seed;

    /// <exception cref="CryptographicException">The key is invalid, or is not that of the public key.</exception>
    public PrivateKey(ReadOnlyMemory<byte> der, SubjectKey publicKey)
    {
        var (kind, content) = Unwrap(der);
        if (kind == KeyKind.Other)
        {
            throw new CryptographicException("tls: the private key is not of RSA, ECDSA or Ed25519");
        }

        if (kind != publicKey.Kind)
        {
            throw new CryptographicException(Mismatch);
        }

        _rsa = kind == KeyKind.Rsa ? RsaOf(content, publicKey) : null;
        _ecdsa = publicKey.Curve is { } curve ? EcdsaOf(content, curve, publicKey) : null;
        _ed25519Seed = kind == KeyKind.Ed25519 ? SeedOf(content, publicKey) : null;
    }

    /// <summary>Returns a new reference to the key in OpenSSL. Only for Linux.</summary>
    public SafeHandle Open() => (_rsa, _ecdsa, _ed25519Seed) switch
    {
        (RSAOpenSsl rsa, _, _) => rsa.DuplicateKeyHandle(),
        (_, ECDsaOpenSsl ecdsa, _) => ecdsa.DuplicateKeyHandle(),
        (_, _, { } seed) => Evp.PrivateKey(seed),
        _ => throw new PlatformNotSupportedException(),
    };

    /// <summary>Returns a copy of the certificate with this key, for the framework's own TLS.</summary>
    /// <exception cref="CryptographicException">The framework has no such keys.</exception>
    public X509Certificate2 AttachTo(X509Certificate2 certificate) =>
        _rsa is not null ? certificate.CopyWithPrivateKey(_rsa)
        : _ecdsa is not null ? certificate.CopyWithPrivateKey(_ecdsa)
        : throw new CryptographicException("tls: SslStream does not support Ed25519 keys; use RSA or ECDSA");

    // All three forms begin with a version. The modulus follows in PKCS #1, the key in SEC 1, the algorithm in PKCS #8.
    private static (KeyKind Kind, ReadOnlyMemory<byte> Content) Unwrap(ReadOnlyMemory<byte> der)
    {
        var fields = new DerReader(der, Malformed).Enter();
        fields.ReadInteger();
        if (!fields.IsAt(DerReader.Sequence))
        {
            return (fields.IsAt(DerReader.Integer) ? KeyKind.Rsa : KeyKind.Ecdsa, der);
        }

        var kind = fields.ReadAlgorithm().Algorithm switch
        {
            SubjectKey.RsaIdentifier => KeyKind.Rsa,
            SubjectKey.EcdsaIdentifier => KeyKind.Ecdsa,
            SubjectKey.Ed25519Identifier => KeyKind.Ed25519,
            _ => KeyKind.Other,
        };
        return (kind, fields.Read(DerReader.OctetString));
    }

    private static RSA RsaOf(ReadOnlyMemory<byte> pkcs1, SubjectKey publicKey)
    {
        var numbers = new DerReader(pkcs1, Malformed).Enter();
        numbers.ReadInteger();
        if (!numbers.ReadInteger().Span.TrimStart((byte)0).SequenceEqual(publicKey.Modulus.Span)
            || numbers.ReadInt64() != publicKey.Exponent)
        {
            throw new CryptographicException(Mismatch);
        }

        var rsa = OperatingSystem.IsLinux() ? new RSAOpenSsl() : RSA.Create();
        try
        {
            rsa.ImportRSAPrivateKey(pkcs1.Span, out _);
            return rsa;
        }
        catch (CryptographicException problem)
        {
            rsa.Dispose();
            throw new CryptographicException(Malformed, problem);
        }
    }

    // Old tools omit the number's leading zeros.
    private static ECDsa EcdsaOf(ReadOnlyMemory<byte> sec1, NistCurve curve, SubjectKey publicKey)
    {
        var fields = new DerReader(sec1, Malformed).Enter();
        fields.ReadInteger();
        var number = fields.Read(DerReader.OctetString).Span.TrimStart((byte)0);
        var isOtherCurve = fields.IsAt(DerReader.NestedContext)
            && fields.Enter(DerReader.NestedContext) is var name && name.IsAt(DerReader.Identifier)
            && name.ReadIdentifier() != curve.Identifier;
        if (isOtherCurve || number.IsEmpty || number.Length > curve.NumberBytes)
        {
            throw new CryptographicException(Mismatch);
        }

        var parameters = curve.ParametersOf(publicKey.Bytes.Span);
        parameters.D = new byte[curve.NumberBytes];
        number.CopyTo(parameters.D.AsSpan(^number.Length));
        var ecdsa = OperatingSystem.IsLinux() ? new ECDsaOpenSsl() : ECDsa.Create();
        try
        {
            // The import does not check that the number leads to the certificate's point. A signature does.
            ecdsa.ImportParameters(parameters);
            var hash = SHA256.HashData([]);
            return ecdsa.VerifyHash(hash, ecdsa.SignHash(hash)) ? ecdsa : throw new CryptographicException(Mismatch);
        }
        catch (Exception problem) when (problem is CryptographicException or PlatformNotSupportedException)
        {
            ecdsa.Dispose();
            throw new CryptographicException(Mismatch, problem);
        }
    }

    // RFC 8410 section 7.
    private static byte[] SeedOf(ReadOnlyMemory<byte> content, SubjectKey publicKey)
    {
        var seed = new DerReader(content, Malformed).Read(DerReader.OctetString).ToArray();
        using var key = seed.Length != Evp.KeyBytes ? throw new CryptographicException(Malformed)
            : Evp.IsAvailable ? Evp.PrivateKey(seed)
            : throw new CryptographicException("tls: Ed25519 keys need OpenSSL");
        return publicKey.Bytes.Span.SequenceEqual(Evp.PublicBytes(key))
            ? seed
            : throw new CryptographicException(Mismatch);
    }
}
