using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Cluster;

/// <summary>One member, with the answers of the endpoint that reached it.</summary>
internal sealed class MemberView(ListedMember listed, EndpointObservation? seen)
{
    public ListedMember Listed => listed;

    public string Id => listed.Id;

    /// <summary>Null if no endpoint of the member is known.</summary>
    public EndpointObservation? Seen => seen;

    /// <summary>The last status; null if the member does not answer.</summary>
    public StatusSample? Status { get; } =
        seen is { Statuses: [.., var last], Failure: null or { Kind: FailureKind.Denied } }
            && last.MemberId == listed.Id
            ? last
            : null;

    public bool IsVoter => !listed.IsLearner;

    public bool HasNeverStarted => Status is null && listed is { Name: "", ClientUrls: [] };

    public string Endpoint => seen?.Endpoint ?? "";

    public bool HasQuorum => Status is not null && seen?.QuorumReads is { Seconds.Count: > 0 };

    public override string ToString() => listed.Name.Length > 0 ? listed.Name : $"member {Id}";
}
