using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server.Jobs.Changes;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Jobs.Erasing;
using Netcd.Server.Jobs.Upkeep;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Watch;

namespace Netcd.Server;

/// <summary>
/// One running member, as the API sees it. Everything here is thread safe and does not block, except for the methods
/// that return a task. Values that change (term, leader, indexes) are each read atomically, but not together.
/// </summary>
public interface IMember
{
    /// <summary>Runs the member's loops and its blocking work.</summary>
    IRuntime Runtime { get; }

    ulong ClusterId { get; }

    MemberId Id { get; }

    /// <summary>
    /// The term of the last applied entry, which clients get in every header, as in etcd. Raft's own term is ahead of
    /// it while the member is behind. Patroni takes an answer with the newest term for current, so a read must get the
    /// term before it reads the store.
    /// </summary>
    Term AppliedTerm { get; }

    /// <summary>The leader, or <see cref="MemberId.None"/>.</summary>
    MemberId Leader { get; }

    LogIndex CommittedIndex { get; }

    LogIndex AppliedIndex { get; }

    /// <summary>The last entry on disk. While the log grows, the two parts may be of different moments.</summary>
    (LogIndex Index, Term Term) LastEntry { get; }

    bool IsLearner { get; }

    /// <summary>Whether the cluster version is known, so that the v3 API may serve.</summary>
    bool IsCapable { get; }

    /// <summary>The cluster version, e.g. <c>3.6.0</c>; empty until it is determined.</summary>
    string ClusterVersion { get; }

    /// <summary>The storage version, e.g. <c>3.6.0</c>; empty if the data has none (3.5 and before).</summary>
    string StorageVersion { get; }

    /// <summary>Members that were removed. Their ids are never used again.</summary>
    IReadOnlyCollection<MemberId> RemovedMembers { get; }

    /// <summary>Members in ascending order of id.</summary>
    IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>Raised alarms, as a list that does not change.</summary>
    IReadOnlyList<Alarm> Alarms { get; }

    /// <summary>Users, roles and whether auth is on, as applied. Each change creates a new object.</summary>
    AuthState Auth { get; }

    /// <summary>The simple tokens that were issued for logins.</summary>
    SimpleTokens Tokens { get; }

    /// <summary>The target of the current downgrade, e.g. <c>3.5.0</c>; empty if there is none.</summary>
    string DowngradeTarget { get; }

    /// <summary>The key space. The API only reads it; changes go through Raft. The object stays the same.</summary>
    MvccStore Store { get; }

    /// <summary>The leases. The API renews and reads them; everything else goes through Raft.</summary>
    Lessor Lessor { get; }

    WatchHub Watchers { get; }

    MemberChanges Changes { get; }

    MemberDefragmenter Defragmenter { get; }

    /// <summary>Removes compacted values from this member's files.</summary>
    MemberEraser Eraser { get; }

    /// <summary>What the member is doing.</summary>
    MemberStateKeeper State { get; }

    /// <summary>The room on its disks.</summary>
    FreeSpace FreeSpace { get; }

    /// <summary>What is damaged. Report every <see cref="CorruptionException"/> of a read to it.</summary>
    DamageKeeper Damage { get; }

    MemberMetrics Metrics { get; }

    /// <summary>Number of proposals whose result is awaited.</summary>
    int ProposalsPending { get; }

    /// <summary>Whether there is space for what a request adds. The API checks this before anything else.</summary>
    Quota Quota { get; }

    /// <summary>
    /// Whether members carry out requests that the current permissions and alarms forbid. While this is true, a
    /// client's request may only be proposed after <see cref="Judge"/> has allowed it.
    /// </summary>
    bool MustJudge { get; }

    /// <summary>
    /// Returns the verdict on a client's request, by the permissions and raised alarms as applied here.
    /// </summary>
    /// <remarks>A brief check may return <see cref="Permissions.Undecided"/>.</remarks>
    Refusal Judge(InternalRequestKind kind, ReadOnlySpan<byte> message, in AuthCaller caller, bool isBrief = false);

    /// <summary>Whether every member is known to read entries with strings that are not UTF-8.</summary>
    Task<bool> MayLogAnyNameAsync();

    /// <inheritdoc cref="MemberCore.OnBatchAnswered"/>
    void OnBatchAnswered(Action flush);

    /// <summary>Returns a new id for a proposal, which is never 0 and unique in the cluster.</summary>
    ulong NextRequestId();

    /// <summary>
    /// Passes a request to Raft. The waiter gets a refusal at once if too much is pending, if the request exceeds the
    /// configured maximum, or if the member is stopping. Otherwise it gets the result within the request timeout.
    /// </summary>
    /// <param name="requestId">The id inside <paramref name="request"/>'s header.</param>
    /// <param name="request">An encoded InternalRaftRequest, which belongs to the log from now on.</param>
    /// <param name="waiter">Receives the result.</param>
    void Propose(ulong requestId, ReadOnlyMemory<byte> request, IProposalWaiter waiter);

    /// <summary>
    /// Refuses a request that exceeds the quota: raises this member's NOSPACE alarm through Raft if necessary, then
    /// passes <see cref="Refusal.NoSpace"/> to the waiter.
    /// </summary>
    void RefuseForSpace(IProposalWaiter waiter);

    /// <summary>
    /// Whether the calling thread may serve a linearizable read right now, because this member is the leader and the
    /// only voter, and has applied what is committed. Otherwise <see cref="ReadIndex"/> is needed.
    /// </summary>
    bool TryReadIndexNow();

    /// <summary>
    /// Requests a read index from Raft. The waiter is called when the store has reached it, or with a refusal.
    /// </summary>
    void ReadIndex(IReadWaiter waiter);

    /// <summary>
    /// Renews a lease: here if this member leads and can prove it, otherwise on the leader. Completes synchronously if
    /// it need not wait. The refusals are <see cref="Refusal.LeaseNotFound"/>, <see cref="Refusal.NotPrimaryLessor"/>,
    /// and those that waiting may end with.
    /// </summary>
    ValueTask<PeerLeaseRenewal> RenewLeaseAsync(LeaseId lease, CancellationToken cancellation);

    /// <summary>
    /// Returns a lease's times as the leader counts them, in the same way as <see cref="RenewLeaseAsync"/>.
    /// </summary>
    ValueTask<PeerLeaseTimes> LeaseTimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation);

    /// <inheritdoc cref="LeaderTransfer.MoveAsync"/>
    Task<Refusal> MoveLeaderAsync(MemberId target, CancellationToken cancellation);

    /// <summary>Returns Raft's state as JSON, in etcd's readable form; null while the member is stopping.</summary>
    Task<string?> DescribeRaftAsync();

    /// <summary>
    /// Rewrites the backend file without its free pages. Reads and writes continue meanwhile.
    /// </summary>
    Task DefragmentAsync(CancellationToken cancellation);
}
