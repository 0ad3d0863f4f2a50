namespace Netcd.Doctor.Observed;

/// <summary>An error in a member's own words, with the ID of any peer that it is about, and its last time.</summary>
public sealed record MemberError(string Text, string Peer = "", DateTimeOffset? Time = null, int Count = 1);
