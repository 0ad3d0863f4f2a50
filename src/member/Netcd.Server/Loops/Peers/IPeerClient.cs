using Netcd.Base;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// Sends single requests to other members' peer ports. The member is given by URL, because a joining member has no
/// peers yet; later, only the leader can answer some requests. The size of every answer is limited. Without an answer,
/// the result is null or a refusal; nothing is retried here.
/// </summary>
public interface IPeerClient
{
    /// <summary>GET /members.</summary>
    Task<RemoteCluster?> MembersAsync(string peerUrl, CancellationToken cancellation);

    /// <summary>GET /version.</summary>
    Task<PeerVersions?> VersionAsync(string peerUrl, CancellationToken cancellation);

    /// <summary>GET /members/promote: whether the member runs any build of netcd, and not etcd.</summary>
    Task<bool?> IsNetcdAsync(string peerUrl, CancellationToken cancellation);

    /// <summary>GET /members/counted-learners: whether the member accepts learners that netcd has counted.</summary>
    Task<bool?> AcceptsCountedLearnersAsync(string peerUrl, CancellationToken cancellation) =>
        IsNetcdAsync(peerUrl, cancellation);

    /// <summary>GET /members/defragmentation. Null if another member than <paramref name="id"/> answers.</summary>
    Task<DefragmentState?> DefragmentStateAsync(string peerUrl, MemberId id, CancellationToken cancellation) =>
        Task.FromResult<DefragmentState?>(null);

    /// <summary>GET /members/leader-priority. Null if another member than <paramref name="id"/> answers.</summary>
    Task<LeaderStanding?> LeaderStandingAsync(string peerUrl, MemberId id, CancellationToken cancellation) =>
        Task.FromResult<LeaderStanding?>(null);

    /// <summary>GET /downgrade/enabled.</summary>
    Task<bool?> IsDowngradeEnabledAsync(string peerUrl, CancellationToken cancellation);

    /// <summary>POST /leases: renews a lease on its primary, the leader.</summary>
    Task<PeerLeaseRenewal> RenewLeaseAsync(string peerUrl, LeaseId lease, CancellationToken cancellation);

    /// <summary>POST /leases/internal: the leader's data about a lease.</summary>
    Task<PeerLeaseTimes> LeaseTimesAsync(
        string peerUrl, LeaseId lease, bool withKeys, CancellationToken cancellation);

    /// <summary>POST /members/promote/ID on the leader, with the caller's token if there is one.</summary>
    Task<MemberChange> PromoteAsync(
        string peerUrl, MemberId learner, string? token, CancellationToken cancellation);

    /// <summary>GET /members/hashkv with a revision; 0 for the newest.</summary>
    Task<PeerHash> HashAsync(string peerUrl, ulong clusterId, long revision, CancellationToken cancellation);

    /// <summary>Does the same, but asks only for a compaction's hash. etcd computes one if it has none.</summary>
    Task<PeerHash> StoredHashAsync(string peerUrl, ulong clusterId, long revision, CancellationToken cancellation) =>
        HashAsync(peerUrl, clusterId, revision, cancellation);

    /// <summary>
    /// POST /members/database: writes an image of the member's database to the file that <paramref name="accept"/>
    /// returns, if there is an offer and it returns one. The file stays open, and may be incomplete.
    /// </summary>
    /// <returns>Whether the member is busy with another transfer, and has made no offer for that reason.</returns>
    Task<bool> FetchDatabaseAsync(string peerUrl, Func<DatabaseOffer, IncomingSnapshot?> accept) =>
        Task.FromResult(false);
}

/// <summary>A cluster as described by one of its members.</summary>
/// <param name="ClusterId">The cluster id in the answer's X-Etcd-Cluster-Id.</param>
/// <param name="Members">The members in ascending order of ids.</param>
public sealed record RemoteCluster(ulong ClusterId, IReadOnlyList<ClusterMember> Members);
