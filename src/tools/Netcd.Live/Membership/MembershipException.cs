namespace Netcd.Live.Membership;

/// <summary>A change of members was refused, or could not be finished. The message is for the operator.</summary>
public sealed class MembershipException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Whether only a quorum is missing, so that waiting may help.</summary>
    internal bool MayPass { get; init; }
}
