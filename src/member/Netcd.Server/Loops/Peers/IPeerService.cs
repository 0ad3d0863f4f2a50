using Netcd.Base;
using Netcd.State.Machine;
using Netcd.Store.Storage;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// Answers the requests that other members send to the peer routes, except for raft's traffic. Thread safe. Nothing
/// here checks the caller; the routes have already checked method, path, cluster id and size.
/// </summary>
public interface IPeerService
{
    ulong ClusterId { get; }

    /// <summary>The members as known here, possibly outdated, in ascending order of ids (GET /members).</summary>
    IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>GET /version.</summary>
    PeerVersions Versions { get; }

    /// <summary>GET /members/defragmentation.</summary>
    (MemberId Id, DefragmentState State) Defragmentation { get; }

    /// <summary>GET /members/leader-priority.</summary>
    (MemberId Id, LeaderStanding Standing) Leading { get; }

    /// <summary>
    /// Whether there is a downgrade in progress, as of a linearizable read (GET /downgrade/enabled). A refusal is the
    /// result of that read: 500 with its text after <c>failed linearized read: </c>.
    /// </summary>
    Task<PeerDowngrade> IsDowngradeEnabledAsync(CancellationToken cancellation);

    /// <summary>
    /// Renews a lease on this member only (POST /leases). Waits at most a second until everything committed is applied.
    /// <see cref="Refusal.TimeoutWaitAppliedIndex"/> is 408, <see cref="Refusal.LeaseNotFound"/> 404, and everything
    /// else 400 (mostly <see cref="Refusal.NotPrimaryLessor"/>).
    /// </summary>
    Task<PeerLeaseRenewal> RenewLeaseAsync(LeaseId lease, CancellationToken cancellation);

    /// <summary>
    /// Returns this member's data about a lease (POST /leases/internal): 408 and 404 as for
    /// <see cref="RenewLeaseAsync"/>; <see cref="Refusal.NotPrimaryLessor"/> and everything else is 500.
    /// </summary>
    Task<PeerLeaseTimes> LeaseTimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation);

    /// <summary>
    /// Promotes a learner if this member leads (POST /members/promote/ID). A follower asks its leader instead, as in
    /// etcd. <see cref="Refusal.MemberNotFound"/> is 404 (<c>membership: ID not found</c>),
    /// <see cref="Refusal.MemberNotLearner"/> (<c>membership: can only promote a learner member</c>) and
    /// <see cref="Refusal.LearnerNotReady"/> (<c>etcdserver: can only promote a learner member which is in sync with
    /// leader</c>) are 412, everything else is 500 with <c>{"message":"Internal Server Error"}</c>.
    /// </summary>
    Task<MemberChange> PromoteAsync(MemberId learner, string? token, CancellationToken cancellation);

    /// <summary>
    /// Returns the hash of the key space (GET /members/hashkv); 0 means the newest revision. The refusals are
    /// <see cref="Refusal.Compacted"/> and <see cref="Refusal.FutureRevision"/> (400, with the store's texts <c>mvcc:
    /// required revision has been compacted</c> and <c>mvcc: required revision is a future revision</c>).
    /// </summary>
    Task<PeerHash> HashAsync(long revision);

    /// <summary>Does the same with a compaction's hash, or refuses with <see cref="Refusal.FutureRevision"/>.</summary>
    PeerHash StoredHash(long revision) => new(Refusal.FutureRevision, MemberId.None, default, 0);

    /// <summary>
    /// Opens an image for a member that repairs its database (POST /members/database). Null if that is no member, or if
    /// this one has no sound database.
    /// </summary>
    Task<(DatabaseImage Image, DatabaseOffer Offer)?> OpenDatabaseAsync(MemberId receiver) =>
        Task.FromResult<(DatabaseImage, DatabaseOffer)?>(null);
}
