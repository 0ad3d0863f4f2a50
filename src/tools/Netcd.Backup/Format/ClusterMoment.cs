namespace Netcd.Backup.Format;

/// <summary>A revision, and a time at which it was the latest. Leases can change while the revision stays.</summary>
public readonly record struct ClusterMoment(long Revision, DateTimeOffset Time)
{
    /// <summary>Whether this moment is certain not to be later than another one.</summary>
    public bool IsAtOrBefore(ClusterMoment other) =>
        Revision < other.Revision || (Revision == other.Revision && Time <= other.Time);
}
