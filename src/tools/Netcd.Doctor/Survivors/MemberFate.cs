using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Survivors;

/// <summary>What is known of one member after the loss of the quorum.</summary>
/// <param name="Listed">Its row in the member list.</param>
/// <param name="Runs">Whether its process answers in some way.</param>
/// <param name="Last">The last entry of its log; null if that is unknown.</param>
public sealed record MemberFate(ListedMember Listed, bool Runs, LogPosition? Last)
{
    /// <summary>What it has answered; null if it gave no status.</summary>
    public AppliedState? Live { get; init; }

    /// <summary>Where it has answered.</summary>
    public string Endpoint { get; init; } = "";

    /// <summary>Whether it has confirmed a linearizable read.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>What its files have shown; null if nobody has read them.</summary>
    public SurvivorLog? Stored { get; init; }

    /// <summary>Why it may run although it does not answer; empty if its machine says that it does not.</summary>
    public string Doubt { get; init; } = "";

    /// <summary>The choice of an interrupted run, if nothing else is known of it. It may be recovered by now.</summary>
    public Choice? Chosen { get; init; }

    public AppliedState? State => Live ?? Stored?.State;

    public bool Survives => Runs || Last is not null || Chosen is not null;

    public bool IsUnknown => !Survives && Doubt.Length > 0;

    /// <summary>False if only its own files know it.</summary>
    public bool IsListed => Listed.PeerUrls.Count + Listed.ClientUrls.Count + Listed.Name.Length > 0;

    /// <summary>What names it in the list of a flag.</summary>
    public string Word =>
        Listed.Name.Length > 0 && Listed.Name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? Listed.Name
            : Listed.Id;

    public bool IsAheadOf(MemberFate other) => Last is { } own && other.Last is { } theirs
        && (own.Term, own.Index).CompareTo((theirs.Term, theirs.Index)) > 0;

    public bool IsNamed(string nameOrId) => Listed.Id == nameOrId || (Listed.Name == nameOrId && nameOrId.Length > 0);

    public override string ToString() => Listed.Name.Length > 0 ? Listed.Name : $"member {Listed.Id}";
}
