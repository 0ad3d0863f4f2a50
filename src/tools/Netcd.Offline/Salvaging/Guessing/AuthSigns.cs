using Netcd.Server.Requests;
using Netcd.Store.Auth;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>Tells from a log whether authentication was on. Only then does a request name a user.</summary>
/// <param name="users">Tells who may turn it off. The log also has requests that were refused.</param>
internal sealed class AuthSigns(AuthStore users)
{
    /// <summary>Whether it was on after the last request.</summary>
    internal bool IsOn { get; set; }

    /// <summary>Whether it was on before the last request.</summary>
    internal bool WasOn { get; private set; }

    /// <summary>Whether the last sign is a request to turn it on, which may have failed.</summary>
    internal bool IsRequested { get; private set; }

    internal void Add(in InternalRequestView request)
    {
        WasOn = IsOn;
        var user = request.UserName;
        if (request.Kind == InternalRequestKind.AuthDisable
            && (user.SequenceEqual(AuthUser.Root) || users.State.FindUser(user) is { IsRoot: true }))
        {
            (IsOn, IsRequested) = (false, false);
        }
        else if (!user.IsEmpty)
        {
            IsOn = true;
        }
        else if (request.Kind == InternalRequestKind.AuthEnable)
        {
            IsRequested = true;
        }
    }
}
