using System.Security.Cryptography;

namespace Netcd.Tls.Certificates;

/// <summary>How a certificate is signed. Only the algorithms that Go accepts have no <see cref="Refusal"/>.</summary>
internal sealed record SignatureAlgorithm(KeyKind Kind, HashAlgorithmName Hash, bool IsPss = false)
{
    public static readonly SignatureAlgorithm Unknown =
        new(KeyKind.Other, default) { Refusal = "x509: cannot verify signature: algorithm unimplemented" };

    private const string MaskFunction = "1.2.840.113549.1.1.8";

    /// <summary>Go's reason why such a signature does not count.</summary>
    public string? Refusal { get; private init; }

    /// <summary>Reads an AlgorithmIdentifier.</summary>
    /// <exception cref="CryptographicException">It is malformed.</exception>
    public static SignatureAlgorithm Read(ReadOnlyMemory<byte> raw)
    {
        var (algorithm, parameters) = new DerReader(raw, "x509: malformed algorithm identifier").ReadAlgorithm();
        return algorithm switch
        {
            "1.2.840.113549.1.1.11" => new(KeyKind.Rsa, HashAlgorithmName.SHA256),
            "1.2.840.113549.1.1.12" => new(KeyKind.Rsa, HashAlgorithmName.SHA384),
            "1.2.840.113549.1.1.13" => new(KeyKind.Rsa, HashAlgorithmName.SHA512),
            "1.2.840.113549.1.1.10" => PssOf(parameters),
            "1.2.840.10045.4.3.2" => new(KeyKind.Ecdsa, HashAlgorithmName.SHA256),
            "1.2.840.10045.4.3.3" => new(KeyKind.Ecdsa, HashAlgorithmName.SHA384),
            "1.2.840.10045.4.3.4" => new(KeyKind.Ecdsa, HashAlgorithmName.SHA512),
            SubjectKey.Ed25519Identifier when parameters.IsEmpty => new(KeyKind.Ed25519, default),
            "1.2.840.113549.1.1.4" => Insecure(HashAlgorithmName.MD5, "MD5-RSA"),
            "1.2.840.113549.1.1.5" or "1.3.14.3.2.29" => Insecure(HashAlgorithmName.SHA1, "SHA1-RSA"),
            "1.2.840.10040.4.3" => Insecure(HashAlgorithmName.SHA1, "DSA-SHA1"),
            "1.2.840.10045.4.1" => Insecure(HashAlgorithmName.SHA1, "ECDSA-SHA1"),
            _ => Unknown,
        };
    }

    private static SignatureAlgorithm Insecure(HashAlgorithmName hash, string name) =>
        new(KeyKind.Other, hash) { Refusal = $"x509: cannot verify signature: insecure algorithm {name}" };

    // RFC 4055 section 3.1. Go allows only SHA-2, the same hash for the mask, and a salt as long as the hash.
    private static SignatureAlgorithm PssOf(ReadOnlyMemory<byte> parameters)
    {
        try
        {
            var fields = new DerReader(parameters, "").Enter();
            var hash = fields.Enter(DerReader.NestedContext).ReadAlgorithm();
            var mask = fields.Enter(DerReader.NestedContext + 1).ReadAlgorithm();
            var maskHash = new DerReader(mask.Parameters, "").ReadAlgorithm();
            var saltBytes = fields.Enter(DerReader.NestedContext + 2).ReadInt64();
            var trailer = fields.HasData ? fields.Enter(DerReader.NestedContext + 3).ReadInt64() : 1;
            var isUsual = mask.Algorithm == MaskFunction && maskHash.Algorithm == hash.Algorithm && trailer == 1
                && hash.Parameters.Span is [] or [5, 0] && maskHash.Parameters.Span is [] or [5, 0];
            return (isUsual, hash.Algorithm, saltBytes) switch
            {
                (true, "2.16.840.1.101.3.4.2.1", 32) => new(KeyKind.Rsa, HashAlgorithmName.SHA256, IsPss: true),
                (true, "2.16.840.1.101.3.4.2.2", 48) => new(KeyKind.Rsa, HashAlgorithmName.SHA384, IsPss: true),
                (true, "2.16.840.1.101.3.4.2.3", 64) => new(KeyKind.Rsa, HashAlgorithmName.SHA512, IsPss: true),
                _ => Unknown,
            };
        }
        catch (CryptographicException)
        {
            // A missing field stands for SHA-1, or for a salt of its length.
            return Unknown;
        }
    }
}
