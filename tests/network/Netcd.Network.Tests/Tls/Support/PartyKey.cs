using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Native.Tls;

namespace Netcd.Tls.Tests.Support;

/// <summary>A key of any algorithm that signs certificates, also in ways that the framework no longer offers.</summary>
internal sealed class PartyKey : X509SignatureGenerator
{
    private readonly AsymmetricAlgorithm? _key;
    private readonly byte[] _seed = RandomNumberGenerator.GetBytes(Evp.KeyBytes);
    private readonly (string Identifier, HashAlgorithmName Hash, RSASignaturePadding Padding)? _odd;

    private PartyKey(AsymmetricAlgorithm? key, (string, HashAlgorithmName, RSASignaturePadding)? odd = null) =>
        (_key, _odd) = (key, odd);

    /// <summary>Shared, because RSA keys take long to make.</summary>
    public static PartyKey Rsa { get; } = new(RSA.Create(2048));

    public AsymmetricAlgorithm Framework => _key ?? throw new InvalidOperationException("Ed25519");

    // For Ed25519: RFC 8410 section 10.3.
    public byte[] Pkcs8 => _key?.ExportPkcs8PrivateKey() ?? [.. Convert.FromHexString("302e020100300506032b657004220420"), .. _seed];

    public static PartyKey Of(string kind) => kind switch
    {
        "RSA" => Rsa,
        "RSA 1024" => new(RSA.Create(1024)),
        "RSA 512" => new(RSA.Create(512)),
        "Ed25519" when Evp.IsAvailable => new(null),
        _ => new(ECDsa.Create(ECCurve.CreateFromFriendlyName(kind))),
    };

    /// <summary>The same RSA key, which signs with this hash and names this AlgorithmIdentifier (in hexadecimal).</summary>
    public PartyKey Signing(string identifier, string hash, bool isPss = false) =>
        new(_key, (identifier, new HashAlgorithmName(hash), isPss ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1));

    public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) =>
        _odd is { } odd ? Convert.FromHexString(odd.Identifier)
        : Usual()?.GetSignatureAlgorithmIdentifier(hashAlgorithm) ?? Convert.FromHexString("300506032b6570");

    public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm)
    {
        if (_key is not null)
        {
            return _odd is { } odd ? ((RSA)_key).SignData(data, odd.Hash, odd.Padding) : Usual()!.SignData(data, hashAlgorithm);
        }

        using var key = Evp.PrivateKey(_seed);
        return Evp.Sign(key, data);
    }

    protected override PublicKey BuildPublicKey()
    {
        if (_key is not null)
        {
            return new PublicKey(_key);
        }

        using var key = Evp.PrivateKey(_seed);
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteEncodedValue(GetSignatureAlgorithmIdentifier(default));
            writer.WriteBitString(Evp.PublicBytes(key));
        }

        return PublicKey.CreateFromSubjectPublicKeyInfo(writer.Encode(), out _);
    }

    private X509SignatureGenerator? Usual() => _key switch
    {
        RSA rsa => CreateForRSA(rsa, RSASignaturePadding.Pkcs1),
        ECDsa ecdsa => CreateForECDsa(ecdsa),
        _ => null,
    };
}
