using Netcd.Api.Access;

namespace Netcd.Api.Auth.Tokens;

/// <summary>
/// Creates the tokens for logins, and identifies callers by them (<c>--auth-token</c>). Thread safe; does not block.
/// </summary>
internal interface ITokenProvider
{
    /// <summary>Finds the user of a token. Returns false if the token was never issued or is no longer valid.</summary>
    bool TryIdentify(ReadOnlySpan<byte> token, out CallerIdentity caller);

    /// <summary>Whether a token cannot be checked until this member has applied another entry.</summary>
    bool MustWait(ReadOnlySpan<byte> token);

    /// <summary>
    /// Returns the characters that a login writes to the log; empty if its token does not contain any.
    /// </summary>
    byte[] NewPrefix();

    /// <summary>
    /// Returns the token for a login that has been applied; null if this member issues no tokens. Signing takes long,
    /// so unless <see cref="IssuesAtOnce"/> is true, do not call it on a thread that others wait for.
    /// </summary>
    /// <param name="user">The user's name.</param>
    /// <param name="revision">The auth revision at which the password was checked.</param>
    /// <param name="applied">The result of applying the login.</param>
    /// <exception cref="TokenException">The token cannot be created.</exception>
    byte[]? Issue(byte[] user, ulong revision, byte[] applied);

    bool IssuesAtOnce { get; }
}
