using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Cluster;

/// <summary>One member, with the answers of the ports that reached it.</summary>
internal sealed class MemberView(
    ListedMember listed, EndpointObservation? seen, PeerPortObservation? peerPort, string clusterId)
{
    public ListedMember Listed => listed;

    public string Id => listed.Id;

    /// <summary>Null if no endpoint of the member is known.</summary>
    public EndpointObservation? Seen => seen;

    public PeerPortObservation? PeerPort => peerPort;

    /// <summary>A peer port of this cluster beside the member's client port, which is not in the list.</summary>
    public PeerPortObservation? UnlistedPeerPort { get; init; }

    public MemberReport? Report { get; init; }

    /// <summary>The last status; null if the member does not answer.</summary>
    public StatusSample? Status { get; } =
        seen is { Statuses: [.., var last], Failure: null or { Kind: FailureKind.Denied } }
        && last.MemberId == listed.Id && (last.ClusterId == "" || last.ClusterId == clusterId)
            ? last
            : null;

    /// <summary>Whether it advertises only URLs that others advertise too.</summary>
    public bool SharesUrls { get; init; }

    public bool IsVoter => !listed.IsLearner;

    /// <summary>Whether it answered at the start of the sample, but not at its end.</summary>
    public bool HasJustFailed => Status is null && seen is { Statuses.Count: > 0, Failure: not null };

    /// <summary>Whether its process answers in some way, if only by refusing the observer.</summary>
    public bool Runs => Status is not null || (!HasJustFailed
        && (peerPort is { Failure: null or { Kind: FailureKind.NeedsTls } } or { Certificate: not null }
            || seen is { Certificate: not null } or { Metrics.Count: > 0, Statuses: [] }
                or { Failure.Kind: FailureKind.Denied }
            || Report is not null || NearbyPage is not null || UnlistedPeerPort is not null));

    public bool HasNeverStarted => !Runs && listed is { Name: "", ClientUrls: [] };

    /// <summary>A page from the metrics port of a member that gave no status.</summary>
    public MetricsSample? NearbyPage => seen?.NearbyMetrics is { } page && page.MemberId() == Id ? page : null;

    /// <summary>The member's last page from any of its ports; null if there is none.</summary>
    public MetricsSample? Page => seen?.Metrics.LastOrDefault(page => page.MemberId() == Id) ?? NearbyPage;

    /// <summary>Null without the member's metrics: in its status, netcd gives a version of etcd.</summary>
    public string? Program => seen?.Metrics.LastOrDefault(page => page.MemberId() == Id)?.Program();

    public string Endpoint => seen?.Endpoint ?? "";

    public bool HasQuorum => Status is { HasLeader: true } && seen?.QuorumReads?.Works() == true;

    public override string ToString() => listed.Name.Length > 0 ? listed.Name : $"member {Id}";
}
