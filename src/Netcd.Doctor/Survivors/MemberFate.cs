using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Survivors;

/// <summary>What is known of one member after the loss of the quorum.</summary>
/// <param name="Listed">Its row in the member list.</param>
/// <param name="Runs">Whether its process answers in some way.</param>
/// <param name="Last">The last entry of its log; null if that is unknown.</param>
public sealed record MemberFate(ListedMember Listed, bool Runs, LogPosition? Last)
{
    public bool Survives => Runs || Last is not null;

    public bool IsNamed(string nameOrId) => Listed.Id == nameOrId || (Listed.Name == nameOrId && nameOrId.Length > 0);

    public override string ToString() => Listed.Name.Length > 0 ? Listed.Name : $"member {Listed.Id}";
}
