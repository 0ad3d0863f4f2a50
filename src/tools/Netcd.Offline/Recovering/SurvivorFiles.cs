using Netcd.Base;
using Netcd.Disk;
using Netcd.Doctor.Stopped;
using Netcd.Doctor.Survivors;
using Netcd.Offline.Observing;
using Netcd.Offline.Reading;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Recovering;

/// <summary>What the files of a member say about a recovery. The member may run, and the files do not change.</summary>
/// <param name="Log">Where its log ends, and the members as of that entry.</param>
/// <param name="IsAlone">Whether it is the only voter, and so has a quorum by itself.</param>
/// <param name="IsInterrupted">Whether a recovery has begun. The other values are then from before it.</param>
public sealed record SurvivorFiles(SurvivorLog Log, bool IsAlone, bool IsInterrupted)
{
    /// <summary>The log from before a finished recovery; null once the member has started, or without one.</summary>
    public SurvivorLog? Before { get; init; }

    /// <summary>The IDs of the members that were compared or given up in that recovery.</summary>
    public IReadOnlyList<string> Seen { get; init; } = [];

    public bool CanUndo => IsInterrupted || Before is not null;

    /// <summary>The member's record. If its log ends with its own removal, the record from before that.</summary>
    internal ClusterMember? Self { get; private init; }

    /// <summary>Every ID that the cluster has used, as far as this member knows.</summary>
    internal IReadOnlyList<MemberId> UsedIds { get; private init; } = [];

    internal Term Term { get; private init; }

    /// <summary>Says how far the database is ahead of the log; null if it is not.</summary>
    internal string? Gap { get; private init; }

    /// <summary>Whether the cluster of these files has had a member with this ID.</summary>
    public bool HasHad(string id) => UsedIds.Any(one => $"{one}" == id);

    /// <param name="disk">The disk with the files.</param>
    /// <param name="layout">Where they are.</param>
    /// <param name="onMisfit">Hears why the log does not fit the database, before anything is made of both.</param>
    /// <exception cref="OfflineException">The files are missing, or no cluster can be made of them.</exception>
    /// <exception cref="CorruptionException">They are damaged.</exception>
    internal static SurvivorFiles Read(IDisk disk, DataLayout layout, Action<string>? onMisfit = null)
    {
        var snapshots = new SnapshotDirectory(disk, layout.Snapshots);
        var start = StartingPoint.Find(disk, layout.Wal, layout.Database, snapshots, static _ => { });
        var options = new DirectoryOptions { DataDirectory = layout.Root, Disk = disk };
        var damage = QuarantineStart.LoadOutside(options, layout);
        var recovery = new DatabaseRecovery(options, layout, damage, static _ => { });
        var database = recovery.Examine(snapshots, start.Snapshot);
        var log = WriteAheadLog.Read(
            disk, layout.Wal, start.Record, static one => LogCatchUp.NeedsData(one, new LogIndex(ulong.MaxValue)));
        var fit = new LogFit(disk, layout, start, log, database);
        if (onMisfit is not null && fit.FindMisfit() is { } misfit)
        {
            onMisfit(misfit);
        }

        RefuseV2Keys(layout, start, log);
        var (self, cluster) = WalMetadata.Decode(log.Metadata.Span, layout.Wal);
        var history = MembershipHistory.Follow(start, log, database);
        var (record, isAlone, isRemoved) = (default(ClusterMember), false, false);
        var used = new HashSet<MemberId> { self };
        Note(isCommitted: true);
        foreach (var entry in log.Entries)
        {
            history.Predict(entry, int.MaxValue);
            Note(entry.Index <= LogIndex.Max(log.State.Commit, database.ConsistentIndex));
        }

        var last = LastOf(start, log, database);
        var report = new SurvivorLog($"{cluster:x}", $"{self}", last, StoredFacts.Listed(history.View.Members))
        {
            State = StoredState.Read(disk, layout.Database),
        };
        return new SurvivorFiles(report, isAlone, IsInterrupted: false)
        {
            Self = isRemoved ? null : record,
            UsedIds = [.. used.Concat(history.View.Removed).Distinct().Order()],
            Term = new Term(Math.Max(last.Term, log.State.Term.Value)),
            Gap = fit.Gap,
        };

        void Note(bool isCommitted)
        {
            var view = history.View;
            used.UnionWith(view.Members.Select(static one => one.Id));
            record = view.TryGet(self, out var listed) ? listed : record;
            isAlone = (isCommitted || isAlone) && view.Configuration.Voters.SequenceEqual([self]);
            isRemoved |= isCommitted && view.IsRemoved(self);
        }
    }

    // Go etcd applies committed entries while it still writes them, so its database can be ahead of its log.
    // So can that of a member with a mark of lost entries.
    private static LogPosition LastOf(StartingPoint start, WalContent log, DatabaseOutline database)
    {
        var (index, term) = log.Entries is [.., var last]
            ? (last.Index, last.Term)
            : (start.Record.Index, start.Record.Term);
        return database.ConsistentIndex > index
            ? new LogPosition(database.ConsistentIndex.Value, Math.Max(term.Value, database.ConsistentTerm.Value))
            : new LogPosition(index.Value, term.Value);
    }

    private static void RefuseV2Keys(DataLayout layout, StartingPoint start, WalContent log)
    {
        if (V2Writes.FindFirst(log.Entries) is not null
            || (!start.Snapshot.IsEmpty && V2Tree.HoldsUserKeys(start.Snapshot.Data, layout.Snapshots)))
        {
            throw new OfflineException(
                $"{layout.Root} has keys of the version 2 API, which a recovery would lose. Start Go etcd on a copy of "
                + "it with --force-new-cluster");
        }
    }
}
