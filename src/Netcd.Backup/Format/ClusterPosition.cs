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
}
