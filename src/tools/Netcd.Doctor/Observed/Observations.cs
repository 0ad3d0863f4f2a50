namespace Netcd.Doctor.Observed;

/// <summary>What was seen of a cluster, before any judgment. It holds no values of keys and no credentials.</summary>
public sealed record Observations
{
    /// <summary>The version of the saved form.</summary>
    public int Format { get; set; } = ObservationFile.Format;

    /// <summary>When the examination began, by the observer's clock.</summary>
    public required DateTimeOffset Time { get; set; }

    /// <summary>The endpoints that the user gave, then those that the members advertise.</summary>
    public required IReadOnlyList<EndpointObservation> Endpoints { get; set; }

    public IReadOnlyList<PeerPortObservation> PeerPorts { get; set; } = [];

    /// <summary>The certificate that the observer sends; null if it has none.</summary>
    public SeenCertificate? OwnCertificate { get; set; }

    /// <summary>The CAs that the observer was told to trust.</summary>
    public IReadOnlyList<SeenCertificate> Authorities { get; set; } = [];

    /// <summary>Null if no member was asked.</summary>
    public WriteSample? Writes { get; set; }

    /// <summary>Null if the store has no secrets of Kubernetes, or if no member has told.</summary>
    public SecretSample? Secrets { get; set; }

    /// <summary>Why the member that was asked for them has not told.</summary>
    public ProbeFailure? SecretsFailure { get; set; }

    /// <summary>Null if no kind has most keys of a large store, or if no member has told.</summary>
    public KindSample? LargestKind { get; set; }

    /// <summary>Why the member that was asked for it has not told.</summary>
    public ProbeFailure? LargestKindFailure { get; set; }

    /// <summary>Null unless the observer used the member on its own machine.</summary>
    public NodeObservation? Node { get; set; }

    /// <summary>Null if the user named no backup.</summary>
    public BackupObservation? Backup { get; set; }
}
