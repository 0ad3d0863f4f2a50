namespace Netcd.Client.Calls;

/// <summary>Whether a failed call may be retried (client/v3/retry.go).</summary>
internal enum RetryClass
{
    /// <summary>The call changes something. Retry it only if the attempt certainly reached no server.</summary>
    Once,

    /// <summary>Repeating the call does no harm. Retry it whenever the server was unavailable.</summary>
    Repeatable,
}
