using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server;
using Netcd.Server.Jobs.Changes;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Jobs.Erasing;
using Netcd.Server.Jobs.Upkeep;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Watch;

namespace Netcd.Api.Tests.Support;

/// <summary>A real member, some of whose responses a test can replace.</summary>
internal sealed class MemberProxy(IMember member) : IMember
{
    public IRuntime Runtime => member.Runtime;

    public MemberDefragmenter Defragmenter => member.Defragmenter;

    public MemberEraser Eraser => member.Eraser;

    public DamageKeeper Damage => member.Damage;

    public MemberStateKeeper State => member.State;

    public FreeSpace FreeSpace => member.FreeSpace;

    public bool? Capable { get; set; }

    public bool? Learner { get; set; }

    public MemberId? LeaderIs { get; set; }

    public string? ClusterVersionIs { get; set; }

    public IReadOnlyList<Alarm>? Raised { get; set; }

    /// <summary>The error with which every read index fails at once; null to use the real one.</summary>
    public Refusal? ReadIndexRefusal { get; set; }

    /// <summary>Whether linearizable reads must go through the read index.</summary>
    public bool MustWaitForReads { get; set; }

    /// <summary>
    /// The error with which lease renewals and requests for a lease's remaining time fail; null for the real response.
    /// </summary>
    public Refusal? RenewalRefusal { get; set; }

    /// <summary>Renews leases instead of the real member.</summary>
    public Func<LeaseId, Task<PeerLeaseRenewal>>? Renew { get; set; }

    /// <summary>The times and keys of every lease at the leader; null for the real ones.</summary>
    public PeerLeaseTimes? TimesAtLeader { get; set; }

    /// <summary>A task that defragmentations wait for.</summary>
    public Task? DefragmentMayEnd { get; set; }

    /// <summary>Whether every request must be judged before it is proposed.</summary>
    public bool Judges { get; set; }

    /// <summary>The users and roles of a member that lags behind; null for the real ones.</summary>
    public AuthState? OldAuth { get; set; }

    /// <summary>Gets each entry before it is proposed.</summary>
    public Action<ReadOnlyMemory<byte>>? Proposing { get; set; }

    /// <summary>Gets the reads that wait for a read index, instead of the real member.</summary>
    public Action<IReadWaiter>? Reading { get; set; }

    public ulong ClusterId => member.ClusterId;

    public MemberId Id => member.Id;

    public Term AppliedTerm => member.AppliedTerm;

    public MemberId Leader => LeaderIs ?? member.Leader;

    public LogIndex CommittedIndex => member.CommittedIndex;

    public (LogIndex Index, Term Term) LastEntry => member.LastEntry;

    public LogIndex AppliedIndex => member.AppliedIndex;

    public bool IsLearner => Learner ?? member.IsLearner;

    public bool IsCapable => Capable ?? member.IsCapable;

    public string ClusterVersion => ClusterVersionIs ?? member.ClusterVersion;

    public string StorageVersion => member.StorageVersion;

    public IReadOnlyList<ClusterMember> Members => member.Members;

    public IReadOnlyCollection<MemberId> RemovedMembers => member.RemovedMembers;

    public IReadOnlyList<Alarm> Alarms => Raised ?? member.Alarms;

    public AuthState Auth => OldAuth ?? member.Auth;

    public SimpleTokens Tokens => member.Tokens;

    public string DowngradeTarget => member.DowngradeTarget;

    public MvccStore Store => member.Store;

    public Lessor Lessor => member.Lessor;

    public WatchHub Watchers => member.Watchers;

    public MemberMetrics Metrics => member.Metrics;

    public int ProposalsPending => member.ProposalsPending;

    public Quota Quota => member.Quota;

    public bool MustJudge => Judges || member.MustJudge;

    public Refusal Judge(InternalRequestKind kind, ReadOnlySpan<byte> message, in AuthCaller caller, bool isBrief = false) =>
        OldAuth is null
            ? member.Judge(kind, message, caller, isBrief)
            : new Permissions(OldAuth, Lessor, caller).Request(kind, message);

    /// <summary>Whether another member runs etcd 3.7.</summary>
    public bool HasStrictMember { get; set; }

    public Task<bool> MayLogAnyNameAsync() => HasStrictMember ? Task.FromResult(false) : member.MayLogAnyNameAsync();

    public MemberChanges Changes => member.Changes;

    public void OnBatchAnswered(Action flush) => member.OnBatchAnswered(flush);

    public ulong NextRequestId() => member.NextRequestId();

    public void Propose(ulong requestId, ReadOnlyMemory<byte> request, IProposalWaiter waiter)
    {
        Proposing?.Invoke(request);
        member.Propose(requestId, request, waiter);
    }

    public void RefuseForSpace(IProposalWaiter waiter) => member.RefuseForSpace(waiter);

    public bool TryReadIndexNow() => !MustWaitForReads && ReadIndexRefusal is null && member.TryReadIndexNow();

    public void ReadIndex(IReadWaiter waiter)
    {
        if (ReadIndexRefusal is { } refusal)
        {
            waiter.Refused(refusal);
        }
        else if (Reading is { } reading)
        {
            reading(waiter);
        }
        else
        {
            member.ReadIndex(waiter);
        }
    }

    public ValueTask<PeerLeaseRenewal> RenewLeaseAsync(LeaseId lease, CancellationToken cancellation) =>
        Renew is not null ? new ValueTask<PeerLeaseRenewal>(Renew(lease))
            : RenewalRefusal is { } refusal ? new ValueTask<PeerLeaseRenewal>(new PeerLeaseRenewal(refusal, 0))
            : member.RenewLeaseAsync(lease, cancellation);

    public ValueTask<PeerLeaseTimes> LeaseTimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation) =>
        RenewalRefusal is { } refusal
            ? new ValueTask<PeerLeaseTimes>(new PeerLeaseTimes(refusal, 0, 0, []))
            : TimesAtLeader is { } times ? new ValueTask<PeerLeaseTimes>(times)
            : member.LeaseTimesAsync(lease, withKeys, cancellation);

    public Task<Refusal> MoveLeaderAsync(MemberId target, CancellationToken cancellation) =>
        member.MoveLeaderAsync(target, cancellation);

    public Task<string?> DescribeRaftAsync() => member.DescribeRaftAsync();

    public async Task DefragmentAsync(CancellationToken cancellation)
    {
        await (DefragmentMayEnd?.WaitAsync(cancellation) ?? Task.CompletedTask);
        await member.DefragmentAsync(cancellation);
    }
}
