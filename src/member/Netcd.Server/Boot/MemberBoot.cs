using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Apply;
using Netcd.Server.Damage;
using Netcd.Server.Membership;
using Netcd.Server.Opening;
using Netcd.Server.Shared;
using Netcd.Server.Versions;
using Netcd.Store.Checkpoints;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server.Boot;

/// <summary>
/// Prepares a member from its data directory, up to the point where raft can start: as part of a new cluster, after a
/// restart, or as a new cluster with one member. Whatever can refuse a start comes before the first change to a file.
/// Source: etcd's server/etcdserver/bootstrap.go.
/// </summary>
internal sealed class MemberBoot(MemberOptions options, Action<Exception> onFatal)
{
    private readonly DataLayout _layout = new(options.DataDirectory, options.WalDirectory);
    private readonly StartReport _report = new(options);
    private readonly DamageKeeper _damage = new(options, new DataLayout(options.DataDirectory, options.WalDirectory));

    private DatabaseRecovery Database => new(options, _layout, _damage, onFatal);

    /// <exception cref="MemberStartException">The flags contradict the data or each other.</exception>
    /// <exception cref="CorruptionException">The data is damaged.</exception>
    /// <exception cref="IOException">The disk failed, or another process uses the data.</exception>
    internal BootResult Run()
    {
        UnfinishedRecovery.Refuse(options.Disk, _layout);
        _layout.Prepare(options.Disk);
        _report.EndPhase("sync");
        return WriteAheadLog.Exists(options.Disk, _layout.Wal) ? Restart() : Start();
    }

    private BootResult Start()
    {
        using (Database.Lock())
        {
            MissingLog.Check(options.Disk, _layout);
        }

        var formation = options.Formation ?? NewFormation();
        Invariant.Check(formation.Members.Any(one => one.Id == formation.Self), $"the cluster lacks this member");
        var metadata = new WalMetadata(formation.Self, formation.ClusterId);
        var backend = Database.Open();
        WriteAheadLog? log = null;
        try
        {
            var parts = StateRecovery.Open(
                WithCheckpoints(metadata), backend, new MembershipView(), LogIndex.Zero, _damage);
            parts.Checks.FoundAtJoin = formation.OldestEtcd;
            _layout.DeleteDownloads(options.Disk);
            LossMark.Delete(options.Disk, _layout);
            ForgottenRefusals.Delete(options.Disk, _layout);
            DamageMark.None.Write(options.Disk, _layout);

            // A joining member has an empty log, which the leader fills.
            var (state, entries) = formation.IsNew ? FirstBatch(formation.Members) : (default(HardState), []);
            log = WriteAheadLog.Create(
                options.Disk, _layout.Wal, metadata.Encode(), state, entries, options.Wal);
            return new BootResult(
                _layout,
                metadata.MemberId,
                metadata.ClusterId,
                log,
                Storage(Snapshot.Empty, state, entries),
                Snapshot.Empty,
                parts)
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

    private MemberOptions WithCheckpoints(WalMetadata metadata)
    {
        var checkpoints = new CheckpointOptions
        {
            Disk = options.Disk,
            Directory = _layout.Member,
            ClusterId = metadata.ClusterId,
            MemberId = metadata.MemberId,
            DatabaseBytesMin = options.CheckpointFromBytes,
            ScrubInterval = options.ScrubInterval,
            Seed = (options.Seed ?? 0) ^ metadata.MemberId.Value ^ (ulong)options.Time.GetUtcNow().UtcTicks,
            Log = options.Log is { } log ? new CheckpointLog(log) : null,
        };
        return options with { Store = options.Store with { Checkpoints = _damage.LacksDatabase ? null : checkpoints } };
    }

    private ClusterFormation NewFormation() =>
        options.IsNewCluster
            ? ClusterFormation.OfNew(options.Name, options.InitialCluster, options.InitialClusterToken)
            : throw new MemberStartException("joining an existing cluster needs a peer transport");

    // All initial members write the same entries, as committed ones.
    private static (HardState State, Entry[] Entries) FirstBatch(IReadOnlyList<ClusterMember> members)
    {
        var entries = FirstEntries.Of(members);
        return (new HardState(new Term(1), MemberId.None, new LogIndex((ulong)entries.Length)), entries);
    }

    private BootResult Restart()
    {
        var snapshots = new SnapshotDirectory(options.Disk, _layout.Snapshots);
        try
        {
            var start = new QuarantineStart(options, _layout, _damage, Database, snapshots);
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
        using var held = Database.Lock();
        var start = StateRecovery.FindStart(options, _layout, snapshots, mayLackDatabase: _damage.LacksDatabase);
        var snapshot = start.Snapshot;
        CheckV2Keys(snapshot);
        var database = _damage.LacksDatabase
            ? StandInDatabase.Outline(options.Disk, _layout, snapshot)
            : Database.Examine(snapshots, snapshot);
        var stored = LogIndex.Max(database.ConsistentIndex, snapshot.Metadata.Index);
        Invariant.Check(_damage.LacksDatabase || stored == database.ConsistentIndex, $"the database is behind");
        using var locked = LockLog(start, LogIndex.Min(start.Commit, database.ConsistentIndex), out var outlined);
        var content = locked.Content;
        Invariant.Check(outlined <= database.ConsistentIndex, $"entry {outlined} is to be applied without its data");
        var (history, committed) = Check(start, content, database);
        Invariant.Check(history.Index <= stored, $"the members are ahead of the database");
        var metadata = WalMetadata.Decode(content.Metadata.Span, _layout.Wal);
        var self = metadata.MemberId;
        var loss = new LogLoss(options, _layout, content);
        loss.Judge(self, start.Record, database, committed.View);
        var first = snapshot.IsEmpty && content.State.IsEmpty ? FirstMembersOf(metadata) : null;
        var (state, entries, added) = first is not null ? Again(first)
            : options.ForceNewCluster ? ForcedCluster.Plan(content, start, database, self, options.LearnersMax)
            : (content.State, content.Entries, null);
        state = loss.Restore(state, self);
        if (!_damage.LacksDatabase)
        {
            state = StoredCommit.Restore(state, entries, database.ConsistentIndex, database.ConsistentTerm);
        }

        var storage = Storage(snapshot, state, entries);
        Invariant.Check(added is null || state.Commit == storage.LastIndex, $"the start adds uncommitted entries");
        storage.AppliedConfState = history.View.Configuration;
        if (first is null)
        {
            storage.AmbiguousIndex = options.ForceNewCluster ? storage.LastIndex : content.AmbiguousIndex;
            storage.KeepAsOutline(outlined);
        }

        Invariant.Check(storage.FirstIndex == snapshot.Metadata.Index.Next, $"the log does not follow the snapshot");
        var isOnlyVoter = options.ForceNewCluster || committed.View.Configuration.Voters.SequenceEqual([self]);
        _damage.IsOnlyVoter = () => isOnlyVoter;
        QuarantineStart.Begin(_damage, finding, isOnlyVoter);
        held?.Dispose();
        _report.EndPhase("read-log");
        var term = stored == database.ConsistentIndex ? database.ConsistentTerm : snapshot.Metadata.Term;
        var backend = _damage.LacksDatabase
            ? StandInDatabase.Create(options, _layout, database, history.View, (stored, term), onFatal)
            : Database.Open(snapshots, snapshot);
        var (parts, log) = OpenState(backend, metadata, history, snapshots, () => Open(locked, loss, state, added));
        VoterCheck.Report(options.Log, history.View, history.Findings);
        CompareInitialCluster(self, committed, content);
        return new BootResult(_layout, self, metadata.ClusterId, log, storage, snapshot, parts)
        {
            NeedsSnapshot = start.LacksFile || history.IsCorrected,
            LostEntries = loss.Entries,
            AmbiguousChanges = history.Ambiguous,
            Peers = first ?? (options.ForceNewCluster ? [] : parts.Cluster.Members),
        };
    }

    // Closes the backend if it fails.
    private (MemberParts Parts, WriteAheadLog Log) OpenState(
        Backend backend,
        WalMetadata metadata,
        MembershipHistory history,
        SnapshotDirectory snapshots,
        Func<WriteAheadLog> openLog)
    {
        WriteAheadLog? log = null;
        try
        {
            var parts = StateRecovery.Open(WithCheckpoints(metadata), backend, history.View, history.Index, _damage);
            _report.EndPhase("open-database");
            log = openLog();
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

    // The entries up to the outlined one are only an outline: see LogOutline.
    private LockedLog LockLog(StartingPoint start, LogIndex settled, out LogIndex outlined)
    {
        var outline = new LogOutline(options.ForceNewCluster ? LogIndex.Zero : settled);
        var log = WriteAheadLog.Examine(options.Disk, _layout.Wal, start.Record, options.Wal, outline.Substitute);
        if (outline.LastIndex > LogIndex.Zero && log.Content.AmbiguousIndex > start.Record.Index)
        {
            // These entries cannot be read for followers later, so they are needed in memory.
            log.Dispose();
            return LockLog(start, LogIndex.Zero, out outlined);
        }

        outlined = outline.LastIndex;
        return log;
    }

    // Returns the membership as of the database's last entry, and as of the last committed one.
    private (MembershipHistory Stored, MembershipHistory Committed) Check(
        StartingPoint start, WalContent content, DatabaseOutline database)
    {
        CheckV2Writes(content.Entries);
        var history = MembershipHistory.Follow(start, content, database);
        DataVersions.Check(history.View.Version, database.StorageVersion);

        // After a crash, only the log may have the entry that raised the version.
        if (content.State.Commit > database.ConsistentIndex)
        {
            var committed = MembershipHistory.Follow(start, content, database);
            foreach (var entry in content.Entries.TakeWhile(entry => entry.Index <= content.State.Commit))
            {
                committed.Predict(entry, options.LearnersMax);
            }

            DataVersions.Check(committed.View.Version, storageVersion: null);
            return (history, committed);
        }

        return (history, history);
    }

    // A crash may lose the commit index of a change of members that the flag already reflects.
    private void CompareInitialCluster(MemberId self, MembershipHistory committed, WalContent content)
    {
        if (!content.Entries.Any(entry => entry.Index > committed.Index && entry.Type != EntryType.Normal))
        {
            SeparateClusterCheck.Report(options, self, committed.View);
        }
    }

    private static WriteAheadLog Open(LockedLog locked, LogLoss loss, HardState state, Entry[]? added)
    {
        loss.Save();
        var log = locked.Open();
        try
        {
            loss.Report();
            if (added is not null || state != locked.Content.State)
            {
                log.Append(state, added);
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
        _layout.DeleteDownloads(options.Disk);
        snapshots.SetBrokenAside();
        snapshots.DeleteUnconfirmed();
        snapshots.ReleaseDatabases(new LogIndex(ulong.MaxValue));
        if (!_damage.LacksDatabase)
        {
            StandInDatabase.Delete(options.Disk, _layout);
            _damage.StoreOverruling();
        }
    }

    // Who was to write the first batch of an empty log; null if a leader fills it: a member that joined has an id that
    // no flags give, or is started as one of an existing cluster.
    private List<ClusterMember>? FirstMembersOf(WalMetadata metadata)
    {
        if (!options.IsNewCluster)
        {
            return null;
        }

        var members = ClusterFormation.MembersOf(options.InitialCluster, options.InitialClusterToken);
        return members.Exists(member => member.Id == metadata.MemberId)
            && ClusterIdentity.ClusterIdOf(members.Select(member => member.Id)) == metadata.ClusterId
            ? members
            : null;
    }

    // Another program ended after it created the log, but before it had written all of the first batch: the initial
    // members and their commit index. Nothing was promised to anybody yet, so write that batch now.
    private static (HardState State, IReadOnlyList<Entry> Entries, Entry[]? Added) Again(List<ClusterMember> members)
    {
        var (state, entries) = FirstBatch(members);
        return (state, entries, entries);
    }

    private static MemoryLogStorage Storage(Snapshot snapshot, HardState state, IReadOnlyList<Entry> entries)
    {
        var storage = new MemoryLogStorage();
        if (!snapshot.IsEmpty)
        {
            storage.ApplySnapshot(snapshot);
        }

        storage.SetHardState(state);
        storage.Append(entries.ToArray());
        if (state.Commit > storage.LastIndex)
        {
            throw new CorruptionException(
                "log", $"the hard state commits entry {state.Commit}, but the last entry is {storage.LastIndex}");
        }

        return storage;
    }

    // Source: AssertNoV2StoreContent of etcd's server/storage/util.go.
    private void CheckV2Keys(Snapshot snapshot)
    {
        if (snapshot.IsEmpty
            || !V2Tree.HoldsUserKeys(snapshot.Data, $"{_layout.Snapshots}: snapshot {snapshot.Metadata.Index}"))
        {
            return;
        }

        if (!options.DropsV2Keys)
        {
            Warn("version 2 keys are not supported", "to-drop-them", "--v2-deprecation=write-only-skip-check");
            throw new MemberStartException(
                "detected disallowed custom content in v2store for stage --v2-deprecation=write-only");
        }

        Warn(
            "WARNING: --v2-deprecation=write-only-skip-check is enabled; v2 content detected, but validation check is "
            + "being bypassed",
            "snapshot-index",
            snapshot.Metadata.Index.ToString());
    }

    // Another program may have kept these keys, so only the operator can decide to drop them.
    private void CheckV2Writes(IReadOnlyList<Entry> entries)
    {
        if (!options.DropsV2Keys && V2Writes.FindFirst(entries) is var (index, path))
        {
            throw new MemberStartException(
                $"the log has keys of the version 2 API, which are not supported: entry {index} writes {path}. "
                + "--v2-deprecation=write-only-skip-check starts without them");
        }
    }

    private void Warn(string message, string field, string value) =>
        options.Log?.Log(RaftLogLevel.Warning, message, new KeyValuePair<string, object?>(field, value));
}
