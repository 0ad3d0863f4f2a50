using System.Security.Cryptography;

namespace Netcd.Api.Auth.Tokens;

/// <summary>RS256, RS384, RS512, PS256, PS384 and PS512.</summary>
internal sealed class RsaKey(RSA key, bool isPrivate, HashAlgorithmName hash, RSASignaturePadding padding) : JwtKey
{
    // A key object must not be used by two threads at once.
    private readonly Lock _lock = new();

    public override bool IsVerifyOnly => !isPrivate;

    public override byte[] Sign(ReadOnlySpan<byte> content)
    {
        lock (_lock)
        {
            return key.SignData(content, hash, padding);
        }
    }

    public override bool Verify(ReadOnlySpan<byte> content, ReadOnlySpan<byte> signature)
    {
        lock (_lock)
        {
            return key.VerifyData(content, signature, hash, padding);
        }
    }
}
