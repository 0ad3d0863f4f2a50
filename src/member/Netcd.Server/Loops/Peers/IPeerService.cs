using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Store.Mvcc;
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

/// <summary>The versions that a member reports.</summary>
/// <param name="Server">Version of the program, e.g. <c>3.5.30</c>.</param>
/// <param name="Cluster">Version of the cluster, e.g. <c>3.5.0</c>; <c>not_decided</c> if there is none yet.</param>
/// <param name="Storage">Version of the data's schema, e.g. <c>3.6.0</c>; <c>unknown</c> if the data has none.</param>
public sealed record PeerVersions(string Server, string Cluster, string Storage = PeerVersions.UnknownStorage)
{
    public const string UndecidedCluster = "not_decided";
    public const string UnknownStorage = "unknown";
}

/// <summary>Whether there is a downgrade in progress, or why that could not be determined.</summary>
public readonly record struct PeerDowngrade(Refusal Refusal, bool IsEnabled);

/// <summary>
/// The leader's answer to a renewal: the TTL in seconds, or a refusal (<see cref="Refusal.LeaseNotFound"/>,
/// <see cref="Refusal.NotPrimaryLessor"/> or <see cref="Refusal.NoLeader"/> if the caller may ask another member,
/// <see cref="Refusal.Timeout"/>).
/// </summary>
public readonly record struct PeerLeaseRenewal(Refusal Refusal, long TtlSeconds);

/// <summary>The leader's data about a lease, or a refusal as in <see cref="PeerLeaseRenewal"/>.</summary>
public sealed record PeerLeaseTimes(
    Refusal Refusal, long TtlSeconds, long GrantedTtlSeconds, IReadOnlyList<ReadOnlyMemory<byte>> Keys);

/// <summary>
/// A peer's hash of its key space, or the reason why there is none: <see cref="Refusal.Compacted"/>,
/// <see cref="Refusal.FutureRevision"/>, <see cref="Refusal.ClusterIdMismatch"/>, or <see cref="Refusal.Timeout"/> if
/// it did not answer.
/// </summary>
/// <param name="Refusal">None if there is a hash.</param>
/// <param name="Member">The member that answered; none if there was no answer.</param>
/// <param name="Hash">The hash. Its revision is 0 from members before 3.6, which do not return it.</param>
/// <param name="CurrentRevision">The revision in the answer's header.</param>
public readonly record struct PeerHash(
    Refusal Refusal, MemberId Member, KeyValueHash Hash, long CurrentRevision);

/// <summary>What a member says about the database image that it sends for a repair.</summary>
/// <param name="Index">The last entry whose effects the image has.</param>
/// <param name="Revision">The store's revision in it.</param>
/// <param name="CompactRevision">Its last compaction; -1 if there was none.</param>
/// <param name="Bytes">Its length.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct DatabaseOffer(LogIndex Index, long Revision, long CompactRevision, long Bytes);

/// <summary>What a member tells the others before they defragment.</summary>
public enum DefragmentState
{
    Idle,

    /// <summary>It wants a turn, or may want one when its compaction ends. The leader lets it go first.</summary>
    Waiting,

    /// <summary>It is defragmenting, or asking the others whether it may.</summary>
    Busy,
}

/// <summary>What a member says about leading. The default stands for a program without --leader-priority.</summary>
/// <param name="Priority">Its --leader-priority.</param>
/// <param name="Declines">Whether it stops, has or lately had a slow disk, or does not reach all voters.</param>
/// <param name="IsQuarantined">Whether its database is damaged.</param>
/// <param name="IsUnfit">Whether no quorum can count on it: its log has lost entries, or it stops.</param>
/// <param name="IsConfirmed">Whether its checksums began with data that is known to have been sound.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct LeaderStanding(
    int Priority, bool Declines, bool IsQuarantined = false, bool IsUnfit = false, bool IsConfirmed = false);
