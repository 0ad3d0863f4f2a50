using Netcd.Base;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// What all parts of one member share. Everything here is thread safe, and nothing here can write to the store or
/// refers to those parts: they reach the raft loop and the applier through their inboxes.
/// </summary>
internal sealed class MemberCore(MemberOptions options, BootResult boot)
{
    private readonly List<Action> _flushes = [];

    internal MemberOptions Options => options;

    internal MemberLifetime Lifetime { get; } = boot.Lifetime;

    internal MemberStateKeeper State { get; } = boot.Damage.State;

    internal MemberId Id { get; } = boot.MemberId;

    internal ulong ClusterId { get; } = boot.ClusterId;

    internal DataLayout Layout { get; } = boot.Layout;

    internal IClusterView Cluster { get; } = boot.Parts.Cluster;

    internal IOldestEtcdView Releases { get; } = boot.Parts.Checks;

    internal MemberStatus Status { get; } = new();

    internal DamageKeeper Damage { get; } = boot.Damage;

    internal LoopInbox<RaftInput> Raft { get; } = new();

    internal LoopInbox<ApplierInput> Applier { get; } = new();

    internal ReceivedScan Received { get; } = new(options.Disk);

    internal RequestIds Ids { get; } = new(boot.MemberId, options.Time.GetUtcNow());

    /// <summary>Proposals that wait for their results.</summary>
    internal PendingTable Pending { get; } = new(MemberLimits.PendingRequestsMax, MemberLimits.PendingBytesMax)
    {
        Failed = request => options.Metrics.Requests.Proposal(
            request.Kind, isApplied: false, options.Time.GetElapsedTime(request.Started)),
    };

    /// <summary>The applied index, and the reads that wait for it.</summary>
    internal AppliedWaiters Waiters { get; } = new();

    /// <summary>This member with the attributes that it publishes.</summary>
    internal ClusterMember Self => new(Id, options.Name, [], options.AdvertiseClientUrls, IsLearner: false);

    /// <summary>Whether a member is known to run etcd 3.4, or the operator keeps the way back to it open.</summary>
    internal bool NeedsEtcd34 => Releases.OldestEtcd.Is34 || ServerVersion.IsLower(options.MaxClusterVersion, "3.5.0");

    /// <summary>Held by the loop that acts as the applier: see <c>Applier.TryApplyHere</c>.</summary>
    internal Lock ApplierTurn { get; } = new();

    internal void CheckApplier() =>
        Invariant.Check(ApplierTurn.IsHeldByCurrentThread, $"the caller is not the applier");

    internal void CheckRaftLoop() => Invariant.Check(Raft.Owner.IsCurrent, $"the caller is not the raft loop");

    /// <summary>
    /// Registers a callback for the thread that calls waiters. It is called after the last one of a batch, and at the
    /// latest before the thread waits for more work; the API then sends the answers that it has collected. Several
    /// callbacks may be registered before the member starts.
    /// </summary>
    internal void OnBatchAnswered(Action flush) => _flushes.Add(flush);

    /// <summary>Sends the answers that waiters collected on the calling thread, unless the member has failed.</summary>
    internal void FlushAnswers()
    {
        if (State.Failure is null)
        {
            FlushRefusals();
        }
    }

    /// <summary>Sends them in any case. Only for a thread that has refused requests, and carried out none.</summary>
    internal void FlushRefusals()
    {
        foreach (var flush in _flushes)
        {
            flush();
        }
    }

    internal void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        options.Log?.Log(level, message, fields);
}
