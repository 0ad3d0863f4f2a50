namespace Netcd.Store.Auth;

/// <summary>
/// The user behind a request, as stated in the raft request's header. An anonymous request has neither name nor
/// revision. A user's name may be empty, if a certificate has no common name.
/// </summary>
/// <param name="Name">Null for an anonymous request.</param>
/// <param name="Revision">The auth store's revision when the user was found, or that of the user's token.</param>
public readonly record struct AuthCaller(byte[]? Name, ulong Revision)
{
    public bool IsPresent => Name is not null;
}
