using Netcd.Base;
using Netcd.Base.Records;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.Store.Checkpoints;
using Netcd.Store.Storage;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// Prepares a member from its data directory, up to the point where raft can start: as part of a new cluster, after a
/// restart, or as a new cluster with one member. Apart from installing a repair, whatever can refuse a start comes
/// before the log or the database changes. Source: etcd's server/etcdserver/bootstrap.go.
/// </summary>
public sealed class MemberBoot
{
    private readonly DirectoryOptions _options;
    private readonly DataLayout _layout;
    private readonly StartReport _report;
    private readonly MemberStateKeeper _state = new();
    private readonly DamageKeeper _damage;
    private readonly MemberLifetime _lifetime;
    private readonly DatabaseRecovery _database;

    public MemberBoot(DirectoryOptions options)
    {
        _options = options;
        _layout = new DataLayout(options.DataDirectory, options.WalDirectory);
        _report = new StartReport(options);
        _damage = new DamageKeeper(options, _layout, _state);
        _lifetime = new MemberLifetime(_state, _damage);
        _database = new DatabaseRecovery(options, _layout, _damage, _lifetime.Fail);
    }

    /// <exception cref="MemberStartException">The flags contradict the data or each other.</exception>
    /// <exception cref="CorruptionException">The data is damaged.</exception>
    /// <exception cref="IOException">The disk failed, or another process uses the data.</exception>
    public BootResult Run()
    {
        UnfinishedRecovery.Refuse(_options.Disk, _layout);
        _layout.Prepare(_options.Disk);
        _report.EndPhase("sync");
        return WriteAheadLog.Exists(_options.Disk, _layout.Wal) ? Restart() : Start();
    }

    private BootResult Start()
    {
        using (_database.Lock())
        {
            MissingLog.Check(_options.Disk, _layout);
        }

        var formation = _options.Formation ?? NewFormation();
        Invariant.Check(formation.Members.Any(member => member.Id == formation.Self), $"the cluster lacks this member");
        var metadata = new WalMetadata(formation.Self, formation.ClusterId);
        _report.LogIdentity(metadata, commit: null);
        var backend = _database.Open();
        WriteAheadLog? log = null;
        try
        {
            var parts = StateRecovery.Open(
                WithCheckpoints(metadata), backend, new MembershipView(), LogIndex.Zero, _damage);
            parts.Checks.FoundAtJoin = formation.OldestEtcd;
            _layout.DeleteDownloads(_options.Disk);
            _layout.LossMark.Delete(_options.Disk);
            ForgottenRefusals.Delete(_options.Disk, _layout);
            _layout.DamageMark.Delete(_options.Disk);

            // A joining member has an empty log, which the leader fills.
            var (state, entries) = formation.IsNew ? RestartPlan.FirstBatch(formation.Members) : (default, []);
            log = WriteAheadLog.Create(
                _options.Disk, _layout.Wal, metadata.Encode(), state, entries, _options.Wal);
            return new BootResult(
                _layout,
                metadata.MemberId,
                metadata.ClusterId,
                log,
                RestartPlan.NewStorage(Snapshot.Empty, state, entries),
                Snapshot.Empty,
                parts,
                _damage,
                _lifetime)
            {
                Peers = formation.Members,
                Remotes = formation.IsNew ? [] : formation.Members,
            };
        }
        catch
        {
            log?.Dispose();
            backend.Dispose();
            throw;
        }
    }

    private DirectoryOptions WithCheckpoints(WalMetadata metadata)
    {
        var checkpoints = new CheckpointOptions
        {
            Disk = _options.Disk,
            Directory = _layout.Member,
            ClusterId = metadata.ClusterId,
            MemberId = metadata.MemberId,
            DatabaseBytesMin = _options.CheckpointFromBytes,
            ScrubInterval = _options.ScrubInterval,
            Seed = (_options.Seed ?? 0) ^ metadata.MemberId.Value ^ (ulong)_options.Time.GetUtcNow().UtcTicks,
            Log = _options.Log is { } log ? new CheckpointLog(log) : null,
        };
        var store = _options.Store with { Checkpoints = _state.LacksDatabase ? null : checkpoints };
        return _options with { Store = store };
    }

    private ClusterFormation NewFormation() =>
        _options.IsNewCluster
            ? ClusterFormation.OfNew(_options.Name, _options.InitialCluster, _options.InitialClusterToken)
            : throw new MemberStartException("joining an existing cluster needs a peer transport");

    private BootResult Restart()
    {
        var snapshots = new SnapshotDirectory(_options.Disk, _layout.Snapshots);
        try
        {
            var start = new QuarantineStart(_options, _layout, _damage, _database, snapshots);
            return start.Run(finding => Restart(snapshots, finding));
        }
        catch (CorruptionException gap) when (snapshots.ReadFailure is { } failure)
        {
            // The data may be whole, so the operator must not take it for damaged and delete it.
            throw new IOException($"{failure.Message}; without that snapshot: {gap.Message}", failure);
        }
    }

    // The finding is the reason for a quarantine that begins with this start.
    private BootResult Restart(SnapshotDirectory snapshots, Exception? finding)
    {
        using var held = _database.Lock();
        using var stored = StoredMember.Read(_options, _layout, snapshots, _state.LacksDatabase ? null : _database);
        var plan = RestartPlan.Decide(_options, stored);
        _state.NoteLog(plan.IsOnlyVoter, lacksEntries: plan.Loss.Entries is not null);
        QuarantineStart.Begin(_damage, finding, plan.IsOnlyVoter);
        held?.Dispose();
        _report.EndPhase("read-log");
        return Open(stored, plan, snapshots);
    }

    // The last step of a restart, which may change the log and the database.
    private BootResult Open(StoredMember stored, RestartPlan plan, SnapshotDirectory snapshots)
    {
        var (snapshot, history) = (stored.Start.Snapshot, stored.History);
        var backend = stored.IsStandIn
            ? StandInDatabase.Create(_options, _layout, stored.Database, history.View, stored.Applied, _lifetime.Fail)
            : _database.Open(snapshots, snapshot, stored.Log);
        var (parts, log) = OpenState(backend, stored, plan, snapshots);
        _report.LogIdentity(stored.Metadata, plan.State.Commit);
        VoterCheck.Report(_options.Log, history.View, history.Findings);
        CompareInitialCluster(stored.Self, stored.Committed, stored.Content);
        return new BootResult(
            _layout, stored.Self, stored.Metadata.ClusterId, log, plan.Storage, snapshot, parts, _damage, _lifetime)
        {
            NeedsSnapshot = stored.Start.LacksFile || history.IsCorrected,
            LostEntries = plan.Loss.Entries,
            AmbiguousChanges = history.Ambiguous,
            Peers = plan.Peers ?? parts.Cluster.Members,
        };
    }

    // Closes the backend if it fails.
    private (MemberParts Parts, WriteAheadLog Log) OpenState(
        Backend backend, StoredMember stored, RestartPlan plan, SnapshotDirectory snapshots)
    {
        var (metadata, history) = (stored.Metadata, stored.History);
        WriteAheadLog? log = null;
        try
        {
            var parts = StateRecovery.Open(WithCheckpoints(metadata), backend, history.View, history.Index, _damage);
            _report.EndPhase("open-database");
            log = OpenLog(stored.Log, plan);
            CleanUp(snapshots);
            _report.EndPhase("open-log");
            _report.Log(backend.SizeBytes, parts.Store.KeyCount);
            return (parts, log);
        }
        catch (Exception problem)
        {
            backend.Poison(problem);
            log?.Dispose();
            backend.Dispose();
            throw;
        }
    }

    // A crash may lose the commit index of a change of members that the flag already reflects.
    private void CompareInitialCluster(MemberId self, MembershipHistory committed, WalContent content)
    {
        if (!content.Entries.Any(entry => entry.Index > committed.Index && entry.Type != EntryType.Normal))
        {
            SeparateClusterCheck.Report(_options, self, committed.View);
        }
    }

    private WriteAheadLog OpenLog(LockedLog locked, RestartPlan plan)
    {
        plan.Loss.Save(_layout);
        var log = locked.Open();
        try
        {
            plan.Loss.Report(_layout);
            if (plan.Added is not null || plan.State != locked.Content.State)
            {
                log.Append(plan.State, plan.Added);
                log.Sync();
            }

            return log;
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    // The log begins where the snapshot ends, so the member does not need the broken files. The remaining databases
    // belong to snapshots that were swapped in long ago, or that never reached the log.
    private void CleanUp(SnapshotDirectory snapshots)
    {
        _layout.DeleteDownloads(_options.Disk);
        snapshots.SetBrokenAside();
        snapshots.DeleteUnconfirmed();
        snapshots.ReleaseDatabases(new LogIndex(ulong.MaxValue));
        if (!_state.LacksDatabase)
        {
            StandInDatabase.Delete(_options.Disk, _layout);
            _damage.StoreOverruling();
        }
    }
}
