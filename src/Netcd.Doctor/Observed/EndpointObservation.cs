namespace Netcd.Doctor.Observed;

/// <summary>The answers of one endpoint. A list has the oldest answer first, and is empty if there was none.</summary>
public sealed record EndpointObservation
{
    public required string Endpoint { get; set; }

    /// <summary>Whether the user named the endpoint. Otherwise a member advertises it.</summary>
    public bool IsGiven { get; set; }

    /// <summary>Why the last request for the status failed; null if it succeeded.</summary>
    public ProbeFailure? Failure { get; set; }

    public IReadOnlyList<StatusSample> Statuses { get; set; } = [];

    /// <summary>The member's own list of members, which needs no quorum.</summary>
    public IReadOnlyList<IReadOnlyList<ListedMember>> MemberLists { get; set; } = [];

    /// <summary>Linearizable reads. One that succeeds proves a quorum.</summary>
    public TimedCalls? QuorumReads { get; set; }
}
