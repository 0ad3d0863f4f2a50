namespace Netcd.Doctor.Observed;

/// <summary>A row of a member list. A member that has never started has no name and no client URLs.</summary>
public sealed record ListedMember(
    string Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, bool IsLearner);
