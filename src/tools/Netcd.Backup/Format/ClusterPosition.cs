namespace Netcd.Backup.Format;

/// <summary>
/// Where a timeline ends. A writer continues it only if the cluster still has this history, which a restored one has
/// not.
/// </summary>
public sealed record ClusterPosition
{
    /// <summary>The cluster's ID in hex.</summary>
    public required string ClusterId { get; init; }

    public required long Revision { get; init; }

    /// <summary>A checksum of the changes of that revision; empty if they are not known.</summary>
    public required string RevisionMark { get; init; }

    /// <summary>
    /// The cluster's Raft index less its revision is at least this. The difference never falls, because each revision
    /// takes an entry. A restore keeps the revision and starts a new log.
    /// </summary>
    public required long IndexLead { get; init; }

    /// <summary>At this time, the cluster had no later revision.</summary>
    public required DateTimeOffset Current { get; init; }

    /// <summary>The size of the member's database.</summary>
    public required long DatabaseBytes { get; init; }

    /// <summary>The member's quota; 0 if it does not report one.</summary>
    public required long QuotaBytes { get; init; }

    /// <summary>The name of the timeline's latest snapshot. Early releases lack this and the next fields.</summary>
    public string? Snapshot { get; init; }

    public AccessState? Access { get; init; }

    /// <summary>The latest evidence from the cluster.</summary>
    public HistoryProof? Proof { get; init; }

    /// <summary>
    /// The <see cref="ChecksumSeal"/> of the changes after that evidence; null if there are none, or too many to read
    /// them again.
    /// </summary>
    public string? SinceProof { get; init; }

    /// <summary>The latest seam of the timeline.</summary>
    public TimelineSeam? Seam { get; init; }
}
