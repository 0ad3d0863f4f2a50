namespace Netcd.Doctor.Observed;

/// <summary>The answers of a member's port for peers. A member that waits for a quorum serves only this port.</summary>
public sealed record PeerPortObservation
{
    public required string Url { get; set; }

    /// <summary>Why the port did not list the members; null if it did, and so accepted the observer.</summary>
    public ProbeFailure? Failure { get; set; }

    /// <summary>Empty if it is unknown.</summary>
    public string ClusterId { get; set; } = "";

    public IReadOnlyList<ListedMember> Members { get; set; } = [];

    public SeenCertificate? Certificate { get; set; }

    public ClockOffset? Clock { get; set; }
}
