using System.Text.Json.Serialization;

namespace Netcd.Backup.Format;

/// <summary>What the writer knows about users and roles. Only snapshots contain them.</summary>
public sealed record AccessState
{
    /// <summary>Their checksum, as in the name of a snapshot.</summary>
    public required string Mark { get; init; }

    /// <summary>The checksum as early releases compute it, to compare it with their snapshots. Not stored.</summary>
    [JsonIgnore]
    public string? EarlyMark { get; init; }

    /// <summary>Whether authentication is on; false if the cluster does not say.</summary>
    public required bool IsEnabled { get; init; }

    /// <summary>The last time that the writer looked.</summary>
    public required ClusterMoment Seen { get; init; }

    /// <summary>The last time that it saw another checksum; null if it never has.</summary>
    public ClusterMoment? ChangedAfter { get; init; }

    /// <summary>The time at which it noticed that change.</summary>
    public DateTimeOffset? Noticed { get; init; }

    /// <summary>Whether the last change is missing in a snapshot.</summary>
    public bool IsNewerThan(SnapshotName snapshot) => ChangedAfter is not null
        && (Noticed > snapshot.Time || (Mark != snapshot.Access && Seen.Time > snapshot.Time));
}
