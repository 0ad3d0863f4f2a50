using Netcd.Server.Requests;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>Tells from a log whether authentication was on. Only then does a request name a user.</summary>
internal sealed class AuthSigns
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
        if (request.Kind == InternalRequestKind.AuthDisable && !request.UserName.IsEmpty)
        {
            (IsOn, IsRequested) = (false, false);
        }
        else if (!request.UserName.IsEmpty)
        {
            IsOn = true;
        }
        else if (request.Kind == InternalRequestKind.AuthEnable)
        {
            IsRequested = true;
        }
    }
}
