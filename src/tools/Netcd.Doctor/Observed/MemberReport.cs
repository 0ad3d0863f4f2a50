namespace Netcd.Doctor.Observed;

/// <summary>What a member of netcd says of itself, also without a quorum (docs/reference/states.md).</summary>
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
