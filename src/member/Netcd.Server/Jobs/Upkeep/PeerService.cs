using Netcd.Base;
using Netcd.Server.Jobs.Changes;
using Netcd.Server.Jobs.Damage;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Jobs.Leasing;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.KeyValues;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>Answers the requests of other members while this member runs.</summary>
internal sealed class PeerService(
    MemberCore core, ClusterHost host, LeaseService leases, MemberChanges changes, MemberDefragmenter defragmenter,
    HandOver handOver,
    DatabaseSource source, Func<string> storageVersion) : IPeerService
{
    public ulong ClusterId => core.ClusterId;

    public IReadOnlyList<ClusterMember> Members => core.Cluster.Members;

    public PeerVersions Versions => new(
        ServerVersion.Text,
        core.Cluster.Version is { Length: > 0 } cluster ? cluster : PeerVersions.UndecidedCluster,
        storageVersion() is { Length: > 0 } storage ? storage : PeerVersions.UnknownStorage);

    public (MemberId Id, DefragmentState State) Defragmentation => (core.Id, defragmenter.State);

    public (MemberId Id, LeaderStanding Standing) Leading =>
        (core.Id, handOver.Standing with { IsConfirmed = source.IsConfirmed });

    public async Task<PeerDowngrade> IsDowngradeEnabledAsync(CancellationToken cancellation)
    {
        var refusal = core.State.IsQuarantined
            ? Refusal.Quarantined
            : await host.ReadIndexAsync().WaitAsync(cancellation);
        return new PeerDowngrade(refusal, refusal == Refusal.None && host.DowngradeTarget.Length > 0);
    }

    public Task<PeerLeaseRenewal> RenewLeaseAsync(LeaseId lease, CancellationToken cancellation) =>
        leases.RenewHereAsync(lease, cancellation).AsTask();

    public Task<PeerLeaseTimes> LeaseTimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation) =>
        leases.TimesHereAsync(lease, withKeys).AsTask();

    public Task<MemberChange> PromoteAsync(MemberId learner, string? token, CancellationToken cancellation) =>
        core.State.IsQuarantined
            ? Task.FromResult(MemberChange.Refused(Refusal.Quarantined))
            : changes.PromoteForPeerAsync(learner, token, cancellation);

    public Task<(DatabaseImage Image, DatabaseOffer Offer)?> OpenDatabaseAsync(MemberId receiver) =>
        source.OpenAsync(receiver);

    public PeerHash StoredHash(long revision) =>
        core.State.IsQuarantined ? Refused(Refusal.Quarantined)
        : host.CompactionHashes.FirstOrDefault(one => one.Revision == revision) is { Revision: > 0 } hash
            ? new PeerHash(Refusal.None, core.Id, hash, revision)
            : Refused(Refusal.FutureRevision);

    public async Task<PeerHash> HashAsync(long revision)
    {
        try
        {
            if (core.State.IsQuarantined)
            {
                return Refused(Refusal.Quarantined);
            }

            var (status, hash, current) = await host.HashAsync(revision);
            return new PeerHash(
                status == StoreStatus.Ok ? Refusal.None : RangeAnswer.RefusalOf(status), core.Id, hash, current);
        }
        catch (CorruptionException damage) when (core.Damage.Survives(damage))
        {
            return Refused(Refusal.Damaged);
        }
    }

    private PeerHash Refused(Refusal refusal) => new(refusal, core.Id, default, 0);
}
