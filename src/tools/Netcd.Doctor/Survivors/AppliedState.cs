using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Survivors;

/// <summary>What a member has applied. All of it was committed, so members of one cluster agree on it.</summary>
/// <param name="AppliedMin">It had applied at least this entry when it had the revision.</param>
/// <param name="AppliedMax">It had applied at most this one.</param>
/// <param name="Revision">The revision.</param>
public sealed record AppliedState(ulong AppliedMin, ulong AppliedMax, long Revision)
{
    public IReadOnlyList<RaisedAlarm> Alarms { get; init; } = [];

    /// <summary>An old and a new write, each the only one of its revision. Only files give them.</summary>
    public IReadOnlyList<KeySample> Samples { get; init; } = [];

    /// <summary>Whether this state should have a write of the other, but does not.</summary>
    public bool Lacks(AppliedState other) => (AppliedMin >= other.AppliedMax && Revision < other.Revision)
        || Samples.Any(own => other.Samples.Any(one => one.Revision == own.Revision && !one.Matches(own)));
}
