namespace Netcd.Doctor.Observed;

/// <summary>What a member of netcd says of itself at <c>/state</c>. It needs no quorum for that.</summary>
/// <param name="State">A name from docs/reference/states.md.</param>
/// <param name="Reason">Why it is in that state; empty if it serves.</param>
public sealed record MemberReport(string State, string Reason)
{
    /// <summary>Empty while the member reads its files. So is the cluster's ID.</summary>
    public string MemberId { get; set; } = "";

    public string ClusterId { get; set; } = "";

    public bool HasLeader { get; set; }

    /// <summary>The free space of the fuller one of its disks; null if it is unknown.</summary>
    public long? FreeBytes { get; set; }

    /// <summary>Why connections to peers fail now.</summary>
    public IReadOnlyList<MemberError> PeerErrors { get; set; } = [];
}
