using System.Collections.Concurrent;
using System.Security.Cryptography;
using Netcd.Native.Tls;

namespace Netcd.Conformance.Trust.Certificates;

/// <summary>A key pair that all PKIs of a process share, because making keys is slow. Thread safe.</summary>
internal sealed class PoolKey
{
    private const DSASignatureFormat EcdsaFormat = DSASignatureFormat.Rfc3279DerSequence;

    private static readonly ConcurrentDictionary<(PoolKeyKind, int), Lazy<PoolKey>> Pool = new();

    private readonly EvpKey? _edwards;

    private PoolKey(PoolKeyKind kind)
    {
        Kind = kind;
        AsymmetricAlgorithm? key = kind switch
        {
            PoolKeyKind.P256 => Ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256),
            PoolKeyKind.P384 => Ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP384),
            PoolKeyKind.P521 => Ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP521),
            PoolKeyKind.Rsa1024 => Rsa = RSA.Create(1024),
            PoolKeyKind.Rsa2048 => Rsa = RSA.Create(2048),
            _ => null,
        };
        if (key is not null)
        {
            (PublicInfo, Pkcs8) = (key.ExportSubjectPublicKeyInfo(), key.ExportPkcs8PrivateKey());
            Traditional = Rsa?.ExportRSAPrivateKey() ?? Ecdsa?.ExportECPrivateKey() ?? Pkcs8;
            return;
        }

        Assert.True(Evp.IsAvailable, "OpenSSL has no Ed25519");
        var seed = RandomNumberGenerator.GetBytes(Evp.KeyBytes);
        var algorithm = Der.Sequence(Der.Oid("1.3.101.112"));
        _edwards = Evp.PrivateKey(seed);
        PublicInfo = Der.Sequence(algorithm, Der.Bits(Evp.PublicBytes(_edwards)));
        Traditional = Pkcs8 = Der.Sequence(Der.Integer(0), algorithm, Der.Octets(Der.Octets(seed)));
    }

    public PoolKeyKind Kind { get; }

    public RSA? Rsa { get; }

    public ECDsa? Ecdsa { get; }

    /// <summary>The public key, as a certificate has it.</summary>
    public byte[] PublicInfo { get; }

    public byte[] Pkcs8 { get; }

    /// <summary>The private key in PKCS#1 or SEC 1. Ed25519 has only PKCS#8.</summary>
    public byte[] Traditional { get; }

    /// <summary>The number of the signature scheme in TLS 1.3.</summary>
    public int TlsScheme => Kind switch
    {
        PoolKeyKind.P256 => 0x0403,
        PoolKeyKind.P384 => 0x0503,
        PoolKeyKind.P521 => 0x0603,
        PoolKeyKind.Ed25519 => 0x0807,
        _ => 0x0804,
    };

    /// <summary>The hash that goes with the size of the key.</summary>
    public HashAlgorithmName Hash => Kind switch
    {
        PoolKeyKind.P384 => HashAlgorithmName.SHA384,
        PoolKeyKind.P521 => HashAlgorithmName.SHA512,
        _ => HashAlgorithmName.SHA256,
    };

    public static PoolKey Get(PoolKeyKind kind, int number) =>
        Pool.GetOrAdd((kind, number), static key => new Lazy<PoolKey>(() => new PoolKey(key.Item1))).Value;

    /// <summary>Signs as <see cref="TlsScheme"/> demands.</summary>
    public byte[] Sign(byte[] content) =>
        _edwards is not null
            ? Evp.Sign(_edwards, content)
            : Rsa?.SignData(content, Hash, RSASignaturePadding.Pss) ?? SignEcdsa(content, Hash);

    public byte[] SignEcdsa(byte[] content, HashAlgorithmName hash) =>
        Ecdsa?.SignData(content, hash, EcdsaFormat) ?? throw new InvalidOperationException($"{Kind} is not ECDSA");

    /// <summary>Checks a signature of <see cref="TlsScheme"/>.</summary>
    public bool Verify(byte[] content, byte[] signature) =>
        _edwards is not null
            ? Evp.Verify(_edwards, content, signature)
            : Rsa?.VerifyData(content, signature, Hash, RSASignaturePadding.Pss)
                ?? Ecdsa?.VerifyData(content, signature, Hash, EcdsaFormat) ?? false;
}
