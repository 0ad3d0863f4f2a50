using System.Numerics;
using System.Security.Cryptography;

namespace Netcd.Conformance.Trust.Certificates;

/// <summary>A way to sign a certificate, including ways that the framework does not offer.</summary>
/// <param name="Name">The name in descriptions.</param>
/// <param name="Identifier">The algorithm identifier in the certificate.</param>
/// <param name="Sign">Signs the content with a key of the right family.</param>
internal sealed record SignatureMethod(string Name, byte[] Identifier, Func<PoolKey, byte[], byte[]> Sign)
{
    private const string Ripemd = "RIPEMD160";

    private static readonly Dictionary<string, (string Hash, string WithRsa, string WithEcdsa)> Oids = new()
    {
        ["MD5"] = ("1.2.840.113549.2.5", "1.2.840.113549.1.1.4", ""),
        [Ripemd] = ("1.3.36.3.2.1", "1.3.36.3.3.1.2", ""),
        ["SHA1"] = ("1.3.14.3.2.26", "1.2.840.113549.1.1.5", "1.2.840.10045.4.1"),
        ["SHA256"] = ("2.16.840.1.101.3.4.2.1", "1.2.840.113549.1.1.11", "1.2.840.10045.4.3.2"),
        ["SHA384"] = ("2.16.840.1.101.3.4.2.2", "1.2.840.113549.1.1.12", "1.2.840.10045.4.3.3"),
        ["SHA512"] = ("2.16.840.1.101.3.4.2.3", "1.2.840.113549.1.1.13", "1.2.840.10045.4.3.4"),
        ["SHA3-256"] = ("2.16.840.1.101.3.4.2.8", "2.16.840.1.101.3.4.3.14", "2.16.840.1.101.3.4.3.10"),
    };

    public static SignatureMethod UsualFor(PoolKey key) => key.Kind switch
    {
        PoolKeyKind.Ed25519 => new("Ed25519", Der.Sequence(Der.Oid("1.3.101.112")), (own, content) => own.Sign(content)),
        PoolKeyKind.Rsa1024 or PoolKeyKind.Rsa2048 => Pkcs1("SHA256"),
        _ => Ecdsa(key.Hash.ToString()),
    };

    public static SignatureMethod Ecdsa(string hash, bool withNull = false) => new(
        $"ECDSA with {hash}{(withNull ? " and NULL parameters" : "")}",
        Der.Sequence(Der.Oid(Oids[hash].WithEcdsa), withNull ? Der.Null : []),
        (key, content) => key.SignEcdsa(content, new HashAlgorithmName(hash)));

    public static SignatureMethod Pkcs1(string hash, bool withNull = true) => new(
        $"RSA with {hash}{(withNull ? "" : " without parameters")}",
        Der.Sequence(Der.Oid(Oids[hash].WithRsa), withNull ? Der.Null : []),
        (key, content) =>
        {
            if (hash != Ripemd)
            {
                return RsaOf(key).SignData(content, new HashAlgorithmName(hash), RSASignaturePadding.Pkcs1);
            }

            var digest = Der.Sequence(HashIdentifier(hash), Der.Octets(Ripemd160.Hash(content)));
            var filler = Enumerable.Repeat<byte>(0xff, (RsaOf(key).KeySize / 8) - digest.Length - 3);
            return Raise(key, [0, 1, .. filler, 0, .. digest]);
        });

    /// <summary>RSASSA-PSS of RFC 8017. The signature may have another salt than its identifier says.</summary>
    public static SignatureMethod Pss(string hash, string maskHash, int statedSaltBytes, int saltBytes)
    {
        var mask = Der.Sequence(Der.Oid("1.2.840.113549.1.1.8"), HashIdentifier(maskHash));
        var parameters = Der.Sequence(
            hash == "SHA1" ? [] : Der.Value(0xa0, HashIdentifier(hash)),
            maskHash == "SHA1" ? [] : Der.Value(0xa1, mask),
            statedSaltBytes == 20 ? [] : Der.Value(0xa2, Der.Integer(statedSaltBytes)));
        return new(
            $"PSS with {hash}, mask {maskHash}, salt {saltBytes} stated as {statedSaltBytes}",
            Der.Sequence(Der.Oid("1.2.840.113549.1.1.10"), parameters),
            (key, content) =>
            {
                var salt = RandomNumberGenerator.GetBytes(saltBytes);
                var digest = Digest(hash, [.. new byte[8], .. Digest(hash, content), .. salt]);
                var zeros = new byte[(RsaOf(key).KeySize / 8) - digest.Length - saltBytes - 2];
                byte[] block = [.. zeros, 1, .. salt];
                var stream = Enumerable.Range(0, 256).SelectMany(i => Digest(maskHash, [.. digest, 0, 0, 0, (byte)i]));
                block = [.. block.Zip(stream, (one, other) => (byte)(one ^ other))];
                block[0] &= 0x7f;
                return Raise(key, [.. block, .. digest, 0xbc]);
            });
    }

    private static byte[] HashIdentifier(string hash) => Der.Sequence(Der.Oid(Oids[hash].Hash), Der.Null);

    private static byte[] Digest(string hash, byte[] content) =>
        CryptographicOperations.HashData(new HashAlgorithmName(hash), content);

    private static RSA RsaOf(PoolKey key) => key.Rsa ?? throw new InvalidOperationException($"{key.Kind} is not RSA");

    // RSA's private operation on a padded block, with the two primes because that is faster.
    private static byte[] Raise(PoolKey key, byte[] block)
    {
        static BigInteger Number(byte[]? bytes) => new(bytes, isUnsigned: true, isBigEndian: true);
        var parts = RsaOf(key).ExportParameters(includePrivateParameters: true);
        var (p, q) = (Number(parts.P), Number(parts.Q));
        var byP = BigInteger.ModPow(Number(block), Number(parts.DP), p);
        var byQ = BigInteger.ModPow(Number(block), Number(parts.DQ), q);
        var result = byQ + ((byP - (byQ % p) + p) * Number(parts.InverseQ) % p * q);
        var bytes = result.ToByteArray(isUnsigned: true, isBigEndian: true);
        return [.. new byte[block.Length - bytes.Length], .. bytes];
    }
}
