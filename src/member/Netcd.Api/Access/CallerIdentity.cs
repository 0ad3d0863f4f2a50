using Netcd.Store.Auth;

namespace Netcd.Api.Access;

/// <summary>The user who makes a call; nobody by default.</summary>
/// <param name="Name">The user's name; null for nobody, and empty for a certificate without a common name.</param>
/// <param name="TokenRevision">
/// The auth revision in the token (JWT); null to use the user's current state, whatever has changed since the login.
/// </param>
internal readonly record struct CallerIdentity(byte[]? Name, ulong? TokenRevision)
{
    public bool IsPresent => Name is not null;

    /// <summary>
    /// Returns the caller for a request that is judged before it is proposed. If users or roles change after this
    /// state, all members reject the request.
    /// </summary>
    public CallerIdentity PinnedTo(AuthState state) =>
        this with { TokenRevision = Math.Min(TokenRevision ?? ulong.MaxValue, state.Revision) };

    /// <summary>Returns the caller for a request's header.</summary>
    public AuthCaller At(AuthState state) =>
        Name is null ? default : new AuthCaller(Name, TokenRevision ?? state.Revision);
}
