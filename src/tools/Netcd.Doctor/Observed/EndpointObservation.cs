namespace Netcd.Doctor.Observed;

/// <summary>The answers of one endpoint. A list has the oldest answer first, and is empty if there was none.</summary>
public sealed record EndpointObservation
{
    public required string Endpoint { get; set; }

    /// <summary>Whether the user named the endpoint. Otherwise a member advertises it.</summary>
    public bool IsGiven { get; set; }

    /// <summary>Whether nobody named the endpoint, so that its failure says nothing.</summary>
    public bool IsGuessed { get; set; }

    /// <summary>Whether a port that stayed silent has completed a TCP handshake.</summary>
    public bool Connects { get; set; }

    /// <summary>Whether it is a gRPC proxy, which answers for some member, and lists only proxies.</summary>
    public bool IsProxy { get; set; }

    /// <summary>Why the last request for the status failed; null if it succeeded.</summary>
    public ProbeFailure? Failure { get; set; }

    public IReadOnlyList<StatusSample> Statuses { get; set; } = [];

    /// <summary>The member's own list of members, which needs no quorum.</summary>
    public IReadOnlyList<IReadOnlyList<ListedMember>> MemberLists { get; set; } = [];

    /// <summary>Linearizable reads. One that succeeds proves a quorum.</summary>
    public TimedCalls? QuorumReads { get; set; }

    /// <summary>Serializable reads, which take only the way between the observer and the member.</summary>
    public TimedCalls? LocalReads { get; set; }

    /// <summary>Requests that go through the log like a write, but change nothing. Only a leader gets them.</summary>
    public TimedCalls? Proposals { get; set; }

    public IReadOnlyList<MetricsSample> Metrics { get; set; } = [];

    public ProbeFailure? MetricsFailure { get; set; }

    /// <summary>A page from another port of the host, if this one is silent. It may be of another member.</summary>
    public MetricsSample? NearbyMetrics { get; set; }

    /// <summary>From this port, or else from the one that had the metrics. Null for Go's etcd.</summary>
    public MemberReport? Report { get; set; }

    /// <summary>The clients with the most requests; null unless a member of netcd has listed them.</summary>
    public IReadOnlyList<SeenClient>? Clients { get; set; }

    /// <summary>The same for writes.</summary>
    public IReadOnlyList<SeenClient>? Writers { get; set; }

    /// <summary>The same for the lag of watchers.</summary>
    public IReadOnlyList<SeenClient>? Laggards { get; set; }

    public HashSample? Hash { get; set; }

    public ProbeFailure? HashFailure { get; set; }

    /// <summary>A checksum of all keys as they were read, for a cluster with learners, which give no hash.</summary>
    public HashSample? Checksum { get; set; }

    /// <summary>The HTTP status of a call through the JSON gateway; null if there was no answer.</summary>
    public int? GatewayStatus { get; set; }

    public ClockOffset? Clock { get; set; }

    /// <summary>The server's certificate, even if the observer did not trust it.</summary>
    public SeenCertificate? Certificate { get; set; }

    /// <summary>Whether the member refused a read without a login, which shows that it has users.</summary>
    public bool NeedsLogin { get; set; }
}
