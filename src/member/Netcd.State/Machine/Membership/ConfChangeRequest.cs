using Netcd.Base;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// A committed conf change on its way through the loops: the applier has checked it, and the raft loop puts it into
/// force.
/// </summary>
/// <param name="Change">The change in the log.</param>
/// <param name="Refusal">Why it was refused. Raft then only learns that it is no longer pending.</param>
/// <param name="Index">Its index in the log.</param>
/// <param name="IsFresh">Whether the membership does not include it yet.</param>
public sealed record ConfChangeRequest(MembershipChange Change, Refusal Refusal, LogIndex Index, bool IsFresh)
{
    /// <inheritdoc cref="MembershipView.IsAmbiguous"/>
    public bool IsAmbiguous { get; init; }
}
