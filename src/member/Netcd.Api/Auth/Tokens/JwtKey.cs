namespace Netcd.Api.Auth.Tokens;

/// <summary>A key for one of the algorithms of JSON Web Signatures (RFC 7518). Thread safe.</summary>
internal abstract class JwtKey
{
    /// <summary>Whether there is only a public key. Tokens can then be checked, but not issued.</summary>
    public virtual bool IsVerifyOnly => false;

    public abstract byte[] Sign(ReadOnlySpan<byte> content);

    public abstract bool Verify(ReadOnlySpan<byte> content, ReadOnlySpan<byte> signature);
}
