using System.Security.Cryptography;

namespace Netcd.Api.Auth.Tokens;

/// <summary>HS256, HS384 and HS512. The key is the whole contents of the file.</summary>
internal sealed class HmacKey(HashAlgorithmName hash, byte[] secret) : JwtKey
{
    public override byte[] Sign(ReadOnlySpan<byte> content) => CryptographicOperations.HmacData(hash, secret, content);

    public override bool Verify(ReadOnlySpan<byte> content, ReadOnlySpan<byte> signature) =>
        CryptographicOperations.FixedTimeEquals(Sign(content), signature);
}
