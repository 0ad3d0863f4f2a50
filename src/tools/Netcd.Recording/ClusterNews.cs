using Netcd.Backup.Format;
using Netcd.Proto.EtcdServer;

namespace Netcd.Recording;

/// <summary>An input of the loop that records a member.</summary>
internal abstract record ClusterNews
{
    /// <summary>A message of the watch, with the time of its arrival.</summary>
    internal sealed record Watched(WatchResponse Response, DateTimeOffset Time) : ClusterNews;

    /// <summary>The cluster's latest revision, and its leases just after that.</summary>
    /// <param name="ClusterId">The cluster's ID in hex.</param>
    /// <param name="Latest">The cluster had no later revision at this time.</param>
    /// <param name="Leases">All leases. Nobody changes the collection any more.</param>
    /// <param name="Change">The difference from the list before; null if there is none.</param>
    internal sealed record Polled(
        string ClusterId, ClusterMoment Latest, IReadOnlyDictionary<long, long> Leases, LeaseChange? Change)
        : ClusterNews;

    /// <summary>The member's status, and the checksum of users and roles.</summary>
    internal sealed record Checked(SourceState Member, AccessState Access) : ClusterNews;

    internal sealed record LeaseAnswered(GrantedLease Lease) : ClusterNews;

    /// <summary>Time has passed.</summary>
    internal sealed record Tick : ClusterNews;
}
