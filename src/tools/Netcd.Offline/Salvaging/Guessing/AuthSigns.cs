using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>
/// Tells from a log whether authentication was on. A login proves that. A user's name does not, because a member also
/// logs the name in a client's certificate while it is off.
/// </summary>
/// <param name="users">Tells who may turn it off. The log also has requests that were refused.</param>
internal sealed class AuthSigns(AuthStore users)
{
    /// <summary>Whether it was on after the last request.</summary>
    internal bool IsOn { get; set; }

    /// <summary>Whether there was a request to turn it on, which may have failed, and none to turn it off.</summary>
    internal bool IsRequested { get; private set; }

    /// <summary>Whether a request has named a user since it was last off, at a time when there were users.</summary>
    internal bool IsLikely { get; private set; }

    /// <summary>Whether a request is from a time before any user existed, so that it was not checked.</summary>
    internal static bool IsBeforeUsers(in InternalRequestView request) =>
        !request.UserName.IsEmpty && request.AuthRevision <= 1;

    internal bool IsOfRoot(in InternalRequestView request) =>
        request.UserName.SequenceEqual(AuthUser.Root) || users.State.FindUser(request.UserName) is { IsRoot: true };

    internal void Add(in InternalRequestView request)
    {
        if (IsBeforeUsers(request) || (request.Kind == InternalRequestKind.AuthDisable && IsOfRoot(request)))
        {
            (IsOn, IsRequested, IsLikely) = (false, false, false);
            return;
        }

        IsOn |= request.Kind == InternalRequestKind.Authenticate;
        IsRequested |= request.Kind == InternalRequestKind.AuthEnable;
        IsLikely |= !request.UserName.IsEmpty;
    }
}
