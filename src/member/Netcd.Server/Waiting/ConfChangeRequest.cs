using Netcd.Base;
using Netcd.Server.Membership;

namespace Netcd.Server.Waiting;

/// <summary>
/// A committed conf change on its way through the loops: the applier has checked it, and the raft loop puts it into
/// force.
/// </summary>
/// <param name="Change">The change in the log.</param>
/// <param name="Refusal">Why it was refused. Raft then only learns that it is no longer pending.</param>
/// <param name="Index">Its index in the log.</param>
/// <param name="IsFresh">Whether the membership does not include it yet.</param>
internal sealed record ConfChangeRequest(MembershipChange Change, Refusal Refusal, LogIndex Index, bool IsFresh)
{
    /// <inheritdoc cref="MembershipView.IsAmbiguous"/>
    internal bool IsAmbiguous { get; init; }
}
