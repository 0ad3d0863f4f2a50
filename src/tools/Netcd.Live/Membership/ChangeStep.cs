namespace Netcd.Live.Membership;

/// <summary>One step of a <see cref="ChangePlan"/>: exactly one of a join and a removal.</summary>
/// <param name="Joins">The member to add as a learner, and to promote when it has caught up.</param>
/// <param name="Leaves">The member to remove, after it has handed over the leadership.</param>
public sealed record ChangeStep(NewMember? Joins, PolledMember? Leaves);
