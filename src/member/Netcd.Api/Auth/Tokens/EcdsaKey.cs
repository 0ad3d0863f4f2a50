using System.Security.Cryptography;

namespace Netcd.Api.Auth.Tokens;

/// <summary>ES256, ES384 and ES512, on the curves P-256, P-384 and P-521.</summary>
internal sealed class EcdsaKey : JwtKey
{
    private const DSASignatureFormat Format = DSASignatureFormat.IeeeP1363FixedFieldConcatenation;

    private readonly ECDsa _key;
    private readonly bool _isPrivate;
    private readonly HashAlgorithmName _hash;

    // A key object must not be used by two threads at once.
    private readonly Lock _lock = new();

    /// <exception cref="TokenException">The key uses another curve.</exception>
    public EcdsaKey(ECDsa key, bool isPrivate, HashAlgorithmName hash, int curveBits)
    {
        _key = key.KeySize == curveBits ? key : throw new TokenException("key is invalid");
        _isPrivate = isPrivate;
        _hash = hash;
    }

    public override bool IsVerifyOnly => !_isPrivate;

    public override byte[] Sign(ReadOnlySpan<byte> content)
    {
        lock (_lock)
        {
            return _key.SignData(content, _hash, Format);
        }
    }

    public override bool Verify(ReadOnlySpan<byte> content, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != 2 * ((_key.KeySize + 7) / 8))
        {
            return false;
        }

        lock (_lock)
        {
            return _key.VerifyData(content, signature, _hash, Format);
        }
    }
}
