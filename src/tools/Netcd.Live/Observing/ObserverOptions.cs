namespace Netcd.Live.Observing;

/// <summary>The settings of a <see cref="ClusterObserver"/>.</summary>
public sealed record ObserverOptions
{
    /// <summary>How long the members are watched, to see rates and progress.</summary>
    public TimeSpan Sample { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The one deadline for all questions. It must be longer than <see cref="Sample"/>.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>Whether to compare the members' data. Reading all of it can end a damaged member.</summary>
    public bool ComparesData { get; init; } = true;

    /// <summary>
    /// Whether to compare the hashes of a large store too. Go's etcd applies no writes while it hashes.
    /// </summary>
    public bool HashesLargeStores { get; init; }

    /// <summary>Where to look for metrics that a client port does not serve; null to look nowhere else.</summary>
    public MetricsAddresses? Metrics { get; init; }

    /// <summary>Peer ports that are known to be of the cluster. They list the members without a quorum.</summary>
    public IReadOnlyList<string> PeerUrls { get; init; } = [];

    /// <summary>Returns the value of a variable, for the settings of a proxy.</summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;
}
