namespace Netcd.Doctor.Observed;

/// <summary>An error in a member's own words, so a printer must escape it.</summary>
/// <param name="Text">The words.</param>
/// <param name="Peer">The ID of the member that it is about; empty if it names none.</param>
/// <param name="Time">When it was last logged; null if that is unknown.</param>
/// <param name="Count">How often it was logged.</param>
public sealed record MemberError(string Text, string Peer = "", DateTimeOffset? Time = null, int Count = 1);
