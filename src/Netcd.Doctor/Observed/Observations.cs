namespace Netcd.Doctor.Observed;

/// <summary>What was seen of a cluster, before any judgment. It holds no values of keys and no credentials.</summary>
public sealed record Observations
{
    /// <summary>When the examination began, by the observer's clock.</summary>
    public required DateTimeOffset Time { get; set; }

    /// <summary>The endpoints that the user gave, then those that the members advertise.</summary>
    public required IReadOnlyList<EndpointObservation> Endpoints { get; set; }
}
