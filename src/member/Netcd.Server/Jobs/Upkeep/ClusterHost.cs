using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Server.Jobs.Corruption;
using Netcd.Server.Jobs.Leasing;
using Netcd.Server.Jobs.Versions;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>The member as seen by the services above raft: leases, versions, corruption checks.</summary>
internal sealed class ClusterHost(
    MemberCore core, RequestIntake intake, Func<long, Task<HashResult>> hashAt,
    Func<IReadOnlyList<KeyValueHash>> compactionHashes) : ILeaseHost, IVersionHost, ICorruptionHost
{
    public MemberId Id => core.Id;

    public MemberId Leader => core.Status.Leader;

    public Term Term => core.Status.Term;

    public IReadOnlyList<ClusterMember> Members => core.Cluster.Members;

    public string ClusterVersion => core.Cluster.Version;

    public bool IsVersionRestored => core.Cluster.IsVersionRestored;

    public string DowngradeTarget => core.Cluster.DowngradeTarget;

    public bool IsSoleLeader => core.Status.SoleLeaderTerm != Term.Zero;

    // In this order: the applied index only grows, so it may already include a commit that is recorded a moment later.
    public bool IsCaughtUp => core.Waiters.Applied is var applied && applied >= core.Status.Committed;

    public IReadOnlyList<KeyValueHash> CompactionHashes => compactionHashes();

    public Task<Refusal> ReadIndexAsync() => intake.ReadIndexAsync();

    public Task<Refusal> ConfirmLeaderAsync() => intake.ReadIndexAsync(waitsForApplier: false);

    public bool MayBeRevoked(LeaseId lease) => core.Status.Revocations.LastFor(lease) > core.Waiters.Applied;

    public Task<Refusal> WaitAppliedAsync() => intake.WaitAppliedAsync();

    public Task<Refusal> ClearCheckpointAsync(LeaseId lease) =>
        intake.ProposeAsync(InternalRequestKind.LeaseCheckpoint, EncodeCleared(lease));

    public Task<Refusal> ProposeClusterVersionAsync(string version, bool hasEtcd34)
    {
        // A member of 3.4 must also see the version that shuts it out, so that it refuses to start.
        var form = MembershipRequests.FormFor(ClusterVersion, hasEtcd34: false) == EntryForm.WithV2
            ? EntryForm.WithV2
            : MembershipRequests.FormFor(version, hasEtcd34 || core.NeedsEtcd34);
        return intake.ProposeAsync(id => MembershipRequests.VersionChange(id, version, form));
    }

    // DowngradeInfoSetRequest without fields: not enabled.
    public Task<Refusal> ProposeDowngradeEndAsync() =>
        intake.ProposeAsync(InternalRequestKind.DowngradeInfoSet, []);

    public Task<HashResult> HashAsync(long revision) => hashAt(revision);

    public void RaiseCorrupt(MemberId corrupt) => intake.RaiseAlarm(corrupt, AlarmType.Corrupt, static _ => { });

    public async Task<IReadOnlyList<PeerHashReport>> PeerHashesAsync(long revision)
    {
        if (core.Options.PeerClient is not { } peers)
        {
            return [];
        }

        var asked = new List<Task<PeerHashReport>>();
        foreach (var other in Members)
        {
            if (other.Id != Id && other.PeerUrls.Count > 0)
            {
                asked.Add(AskForHashAsync(peers, other, revision));
            }
        }

        return await Task.WhenAll(asked);
    }

    // LeaseCheckpointRequest { checkpoints: [ { ID } ] }: a remaining TTL of zero is omitted.
    private static byte[] EncodeCleared(LeaseId lease)
    {
        var inner = ProtoSize.Int64(1, lease.Value);
        var request = new byte[ProtoSize.Delimited(1, inner)];
        var writer = new ProtoWriter(request);
        writer.DelimitedHeader(1, inner);
        writer.Int64(1, lease.Value);
        return request;
    }

    // Tries one URL after the other until one returns a hash; otherwise returns the last answer.
    private async Task<PeerHashReport> AskForHashAsync(IPeerClient peers, ClusterMember other, long revision)
    {
        var hash = new PeerHash(Refusal.Timeout, MemberId.None, default, 0);
        foreach (var url in other.PeerUrls)
        {
            using var limit = new CancellationTokenSource(core.Options.RequestTimeout, core.Options.Time);
            try
            {
                hash = await peers.HashAsync(url, core.ClusterId, revision, limit.Token);
            }
            catch (OperationCanceledException)
            {
                hash = new PeerHash(Refusal.Timeout, MemberId.None, default, 0);
            }

            if (hash.Refusal == Refusal.None)
            {
                break;
            }
        }

        return new PeerHashReport(other.Id, hash);
    }
}
