using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Server.Jobs.Changes;
using Netcd.Server.Jobs.Compaction;
using Netcd.Server.Jobs.Corruption;
using Netcd.Server.Jobs.Damage;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Jobs.Leasing;
using Netcd.Server.Jobs.Versions;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>
/// What a member does by itself: it publishes itself, settles versions, expires leases, compacts, defragments and
/// compares hashes. The work runs in the upkeep loop, which never waits for the disk, or on timers. Any thread may call
/// the methods.
/// </summary>
internal sealed class MemberUpkeep : IUpkeep, IDisposable
{
    private readonly MemberCore _core;
    private readonly RequestIntake _intake;
    private readonly Housekeeper _housekeeper;
    private readonly Publisher _publisher;
    private readonly LeaseExpirer _leases;
    private readonly VersionMonitor _versions;
    private readonly OldestEtcdMonitor _oldestEtcd;
    private readonly CorruptionChecker _corruption;
    private readonly List<RepeatedWork> _repeated = [];
    private readonly PeerPrograms _programs;
    private readonly HashComparison _hashes;

    // The comparison that a start without checksums needs before it serves. Belongs to the loop.
    private Comparison _comparison;

    internal MemberUpkeep(
        MemberCore core, RequestIntake intake, ClusterHost cluster, Housekeeper housekeeper, MemberParts parts)
    {
        var options = core.Options;
        _core = core;
        _intake = intake;
        _housekeeper = housekeeper;
        Loop = new ChoreLoop("upkeep", options.Runtime, core.Lifetime.Fail, waitsForDisk: false);
        _publisher = new Publisher(core, intake, Loop, SettleVersions);
        _leases = new LeaseExpirer(
            parts.Lessor, core.Status, core.Waiters, options.LeaseCheckpoints, intake.ProposeAsLeader,
            options.Metrics.LeasesExpired);
        var isKnown = Release.TryParse(options.MaxClusterVersion, out var highest);
        Invariant.Check(isKnown, $"'{options.MaxClusterVersion}' is not a cluster version");
        _versions = new VersionMonitor(
            cluster, options.PeerClient, highest, options.RequestTimeout, options.Time, options.Log);
        _oldestEtcd = new OldestEtcdMonitor(
            cluster, options.PeerClient, core.Releases, AnnounceAsync, options.RequestTimeout, options.Time);
        _corruption = new CorruptionChecker(cluster, options.RequestTimeout, options.Log);
        _programs = new PeerPrograms(cluster, options.PeerClient, options.ElectionTimeout, options.Time);
        Learners = new LearnerChanges(core, intake, _programs, _versions);
        LogScrub = new LogScrub(core, housekeeper, intake);
        _hashes = new HashComparison(core, parts.Store, _programs);
        _comparison = _hashes.IsNeeded ? Comparison.Due : Comparison.Done;
    }

    private enum Comparison
    {
        Due,
        Running,
        Done,
    }

    internal ChoreLoop Loop { get; }

    internal LogScrub LogScrub { get; }

    internal LearnerChanges Learners { get; }

    internal async Task<bool> IsSoundAtStartAsync()
    {
        var isSound = true;
        await UnlessDamagedAsync(async () => isSound = await _corruption.IsSoundAtStartAsync());
        return isSound;
    }

    /// <summary>Asks the other members of --initial-cluster which releases they run.</summary>
    internal Task<OldestEtcd?> FindOldestEtcdAsync() => _oldestEtcd.FindAsync(
        _core.Options.InitialCluster.Where(one => one.Name != _core.Options.Name), _core.Options.ElectionTimeout);

    internal void Start(RequestExpiry expiry, MemberDefragmenter defragmenter, Func<long> revision, Func<Task> reopen)
    {
        var options = _core.Options;
        Loop.Start();
        Repeat(expiry.Interval, () =>
        {
            expiry.Work();
            return Task.CompletedTask;
        });
        Repeat(_hashes.Interval, () =>
        {
            LogScrub.RunIfDue();
            return Task.CompletedTask;
        });
        if (_core.State.LacksDatabase)
        {
            var repair = new DatabaseRepair(_core, _intake, _programs, _housekeeper, reopen);
            repair.ShowLastingObstacle();
            Repeat(options.ElectionTimeout / 2, repair.TryRepairAsync);
            return;
        }

        Repeat(_hashes.Interval, () => WhileServing(_hashes.CompareIfDueAsync));
        Repeat(options.DowngradeCheckInterval, _versions.EndDowngradeAsync);
        Repeat(options.Corruption.CheckInterval, () => UnlessDamagedAsync(() => WhileLeading(_corruption.CheckAsync)));
        if (AutoCompactor.Kind(options.AutoCompaction, revision()) is { } kind)
        {
            var compactor = new AutoCompactor(kind, revision, IsLedByAnother, CompactAsync, options.Time, options.Log);
            Repeat(compactor.Interval, compactor.LookAsync);
        }

        Repeat(
            options.Corruption.ChecksCompactions ? options.Corruption.CompactionCheckInterval : TimeSpan.Zero,
            () => WhileLeading(_corruption.CheckCompactionsAsync));

        // The others do not ask a member that has not published itself.
        Repeat(defragmenter.CheckInterval, () => WhileServing(defragmenter.CheckAsync));
    }

    public void Ticked(ulong ticks)
    {
        // Not the lessor's own answer: its lock may be held for long, and a tick must not wait for it.
        if (_core.Status.Leader == _core.Id)
        {
            Post(_leases.Work);
        }

        if (ticks % MemberLimits.VersionRoundTicks == 0)
        {
            Post(_publisher.Publish);
            Post(SettleVersions);
        }
    }

    public void LeaderFound() => Post(_publisher.Publish);

    public void VersionsMayChange() => Post(SettleVersions);

    public void MembersChanged() => Post(AskOtherMembers);

    public void SnapshotInstalled()
    {
        Post(AskOtherMembers);
        Post(_publisher.SnapshotInstalled);
        Post(SettleVersions);
    }

    /// <summary>Ends the timers.</summary>
    public void Dispose()
    {
        _repeated.ForEach(static work => work.Dispose());
        LogScrub.Dispose();
    }

    // The leader determines the cluster version. Each member adjusts its storage version to it.
    private void SettleVersions()
    {
        Loop.CheckOwner();
        _publisher.PublishForEtcd34();

        var isJoined = _publisher.IsPublished && _core.Cluster.Version.Length > 0;
        if (isJoined && _comparison == Comparison.Due)
        {
            _comparison = Comparison.Running;
            _core.Lifetime.Run(CompareAtStartAsync);
        }

        // The operator may swap the program as soon as the member serves. etcd must find the snapshot that it needs.
        if (isJoined && _comparison == Comparison.Done && !_housekeeper.Snapshots.IsForced)
        {
            _core.State.Serve();
        }

        _housekeeper.SettleStorageVersion();
        _core.Lifetime.Run(_versions.SettleAsync);
        LookForOldestEtcd();
        _core.Lifetime.Run(Learners.ListAlikeAsync);
    }

    // A member in quarantine proposes nothing, and never becomes ready.
    private void Post(Action chore)
    {
        if (!_core.State.IsQuarantined)
        {
            Loop.PostOnce(chore);
        }
    }

    private async Task CompareAtStartAsync()
    {
        await _hashes.AtStartAsync();
        Post(() =>
        {
            _comparison = Comparison.Done;
            SettleVersions();
        });
    }

    private void AskOtherMembers()
    {
        LookForOldestEtcd();

        // A new cluster has this version until its last member starts, and refuses passwords meanwhile.
        if (Release.TryParse(_core.Cluster.Version, out var version) && version == Release.Lowest)
        {
            _core.Lifetime.Run(_versions.SettleAsync);
        }

        _core.Lifetime.Run(Learners.ListAlikeAsync);
    }

    // The entry repeats this member's attributes, so they must be those that all members have.
    private void LookForOldestEtcd()
    {
        if (_publisher.IsPublished)
        {
            _core.Lifetime.Run(_oldestEtcd.LookAsync);
        }
    }

    private Task<Refusal> AnnounceAsync(OldestEtcd oldest) => _intake.ProposeAsync(id =>
        InternalRequestEncoder.EncodeOldestEtcd(id, oldest.Number, MembershipRequests.EncodeAttributes(_core.Self)));

    private void Repeat(TimeSpan interval, Func<Task> work)
    {
        if (interval > TimeSpan.Zero)
        {
            _repeated.Add(new RepeatedWork(_core.Options.Time, interval, work, _core.Lifetime.FailUnlessStopping));
        }
    }

    private async Task UnlessDamagedAsync(Func<Task> comparison)
    {
        try
        {
            await comparison();
        }
        catch (CorruptionException damage) when (_core.Damage.Survives(damage))
        {
            // A member that knows of its damage has no hash to compare.
        }
    }

    private Task WhileServing(Func<Task> work) => _core.State.IsServing ? work() : Task.CompletedTask;

    private Task WhileLeading(Func<Task> work) =>
        _core.Status.Leader == _core.Id && !_core.State.IsQuarantined ? work() : Task.CompletedTask;

    // Until a leader is known, nobody else compacts either. Upstream also pauses only once another member leads.
    private bool IsLedByAnother() => _core.Status.Leader is { IsNone: false } leader && leader != _core.Id;

    private Task<Refusal> CompactAsync(long revision)
    {
        var request = new byte[ProtoSize.Int64(1, revision)];
        var writer = new ProtoWriter(request);
        writer.Int64(1, revision);
        return _intake.ProposeAsync(InternalRequestKind.Compaction, request);
    }
}
