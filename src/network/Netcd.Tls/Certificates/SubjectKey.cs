using System.Security.Cryptography;
using Netcd.Native.Tls;

namespace Netcd.Tls.Certificates;

/// <summary>The public key of a certificate (RFC 5280 section 4.1.2.7). Thread safe.</summary>
internal sealed class SubjectKey
{
    public const string RsaIdentifier = "1.2.840.113549.1.1.1";
    public const string EcdsaIdentifier = "1.2.840.10045.2.1";
    public const string Ed25519Identifier = "1.3.101.112";

    private const string DsaIdentifier = "1.2.840.10040.4.1";

    // Go's limit from 1.24 on. Shorter keys can be broken.
    private const int RsaBitsMin = 1024;

    // Importing a key costs more than checking a signature with it, so a CA's key is imported once. The lock is needed
    // because the framework's keys are not thread safe.
    private readonly Lock _gate = new();
    private RSA? _rsa;
    private ECDsa? _ecdsa;

    /// <exception cref="CryptographicException">The key is malformed, or on an unknown curve.</exception>
    public SubjectKey(ReadOnlyMemory<byte> raw)
    {
        Raw = raw;
        var parts = new DerReader(raw, "x509: malformed spki").Enter();
        var (algorithm, parameters) = parts.ReadAlgorithm();
        Bytes = parts.ReadBits(out var unused);
        Require(unused == 0, "x509: malformed subjectPublicKey");
        switch (algorithm)
        {
            case RsaIdentifier:
                Require(parameters.Span is [5, 0], "x509: RSA key missing NULL parameters");
                var numbers = new DerReader(Bytes, "x509: invalid RSA public key").Enter();
                (Kind, Modulus, Exponent) = (KeyKind.Rsa, Positive(ref numbers), numbers.ReadInt64());
                Require(Exponent > 0, "x509: RSA public exponent is not a positive number");
                break;
            case EcdsaIdentifier:
                Kind = KeyKind.Ecdsa;
                Curve = NistCurve.Find(new DerReader(parameters, "x509: invalid ECDSA parameters").ReadIdentifier())
                    ?? throw new CryptographicException("x509: unsupported elliptic curve");
                Require(Curve.Contains(Bytes.Span), "x509: failed to unmarshal elliptic curve point");
                break;
            case Ed25519Identifier:
                Kind = KeyKind.Ed25519;
                Require(parameters.IsEmpty, "x509: Ed25519 key encoded with illegal parameters");
                Require(Bytes.Length == Evp.KeyBytes, "x509: wrong Ed25519 public key size");
                break;
            case DsaIdentifier:
                var key = new DerReader(Bytes, "x509: invalid DSA public key");
                var group = new DerReader(parameters, "x509: invalid DSA parameters").Enter();
                _ = (Positive(ref key), Positive(ref group), Positive(ref group), Positive(ref group));
                break;
            default:
                break;
        }
    }

    /// <summary>The whole SubjectPublicKeyInfo.</summary>
    public ReadOnlyMemory<byte> Raw { get; }

    /// <summary>The key without the name of its algorithm.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public KeyKind Kind { get; }

    /// <summary>Of an ECDSA key.</summary>
    public NistCurve? Curve { get; }

    /// <summary>Of an RSA key, without a leading zero.</summary>
    public ReadOnlyMemory<byte> Modulus { get; }

    /// <summary>Of an RSA key.</summary>
    public long Exponent { get; }

    /// <summary>The size of an RSA key; 0 for the others.</summary>
    public int RsaBits => Modulus.IsEmpty ? 0 : (8 * Modulus.Length) - byte.LeadingZeroCount(Modulus.Span[0]);

    /// <summary>Go's reason why no signature of this key counts; usually null.</summary>
    public string? Weakness =>
        Kind == KeyKind.Rsa && RsaBits < RsaBitsMin ? $"crypto/rsa: {RsaBits}-bit keys are insecure" : null;

    /// <summary>Returns Go's reason why a signature was not made with this key; null if it was.</summary>
    public string? Check(SignatureAlgorithm algorithm, ReadOnlySpan<byte> signed, ReadOnlySpan<byte> signature)
    {
        if ((algorithm.Refusal ?? Weakness) is { } refusal)
        {
            return refusal;
        }

        if (algorithm.Kind != Kind)
        {
            return Kind == KeyKind.Other
                ? SignatureAlgorithm.Unknown.Refusal
                : "x509: signature algorithm does not match the type of the public key";
        }

        try
        {
            return Verifies(algorithm, signed, signature) ? null : Failure();
        }
        catch (Exception problem) when (problem is CryptographicException or PlatformNotSupportedException)
        {
            // The system's library rejects the key or the algorithm, for example in FIPS mode.
            return $"{Failure()}: {problem.Message}";
        }
    }

    private static void Require(bool isTrue, string error)
    {
        if (!isTrue)
        {
            throw new CryptographicException(error);
        }
    }

    private static ReadOnlyMemory<byte> Positive(ref DerReader reader)
    {
        var number = reader.ReadInteger();
        return number.Span is [0] or [>= 0x80, ..] ? throw reader.Malformed() : number.TrimStart((byte)0);
    }

    private string Failure() => Kind switch
    {
        KeyKind.Rsa => "crypto/rsa: verification error",
        KeyKind.Ecdsa => "x509: ECDSA verification failure",
        _ => "x509: Ed25519 verification failure",
    };

    private bool Verifies(SignatureAlgorithm algorithm, ReadOnlySpan<byte> signed, ReadOnlySpan<byte> signature)
    {
        if (Kind == KeyKind.Ed25519)
        {
            using var key = Evp.IsAvailable
                ? Evp.PublicKey(Bytes.ToArray())
                : throw new PlatformNotSupportedException("Ed25519 needs OpenSSL");
            return Evp.Verify(key, signed.ToArray(), signature.ToArray());
        }

        lock (_gate)
        {
            if (Curve is not null)
            {
                _ecdsa ??= ECDsa.Create(Curve.ParametersOf(Bytes.Span));
                return _ecdsa.VerifyData(signed, signature, algorithm.Hash, DSASignatureFormat.Rfc3279DerSequence);
            }

            // OpenSSL would accept larger exponents, and for PSS a signature without its leading zeros.
            if (Exponent is < 3 or > int.MaxValue || Exponent % 2 == 0 || signature.Length != Modulus.Length)
            {
                return false;
            }

            _rsa ??= ImportRsa();
            var padding = algorithm.IsPss ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1;
            return _rsa.VerifyData(signed, signature, algorithm.Hash, padding);
        }
    }

    private RSA ImportRsa()
    {
        var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(Raw.Span, out _);
        return rsa;
    }
}
