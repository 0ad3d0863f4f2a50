using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.State.Directory.Boot;

/// <summary>
/// The snapshot from which a member's log is read. Usually it is the newest <c>.snap</c> file that the log confirms.
/// etcd 3.8 writes only the log's record, and then the database supplies the members. Finding it changes no file.
/// </summary>
/// <remarks>
/// The database is used only if it covers the snapshot, and both name the same members. Raft ignores the changes that
/// they already include.
/// </remarks>
/// <param name="Snapshot">Empty if the log is read from its first entry.</param>
/// <param name="MembersIndex">
/// The entry as of which the snapshot has members and configuration. Those from the database are newer than its index.
/// </param>
/// <param name="Commit">An index that the log states as committed.</param>
/// <param name="LacksFile">Whether the snapshot has no file. etcd before 3.7 cannot start from it then.</param>
public sealed record StartingPoint(Snapshot Snapshot, LogIndex MembersIndex, LogIndex Commit, bool LacksFile)
{
    /// <summary>The snapshot as the log records it.</summary>
    public WalSnapshot Record =>
        Snapshot.IsEmpty ? WalSnapshot.Start : new WalSnapshot(Snapshot.Metadata.Index, Snapshot.Metadata.Term);

    /// <summary>Reads all changes of members up to the snapshot; null if the log no longer has them all.</summary>
    internal Func<List<MembershipChange>?>? ReadEarlierChanges { get; private init; }

    /// <param name="disk">The disk with the files.</param>
    /// <param name="wal">The log's directory.</param>
    /// <param name="database">The path of the database; null if it is damaged.</param>
    /// <param name="snapshots">The snapshot files.</param>
    /// <param name="warn">Receives the reasons why newer files were skipped.</param>
    public static StartingPoint Find(
        IDisk disk, string wal, string? database, SnapshotDirectory snapshots, Action<string> warn)
    {
        // Usually the newest file counts. The segments of the older ones may have gigabytes.
        var (oldest, newest) = snapshots.IndexRange();
        var valid = WriteAheadLog.ValidSnapshots(disk, wal, newest, out var commit);
        if (oldest < newest && !snapshots.IsNewestUsable(valid, newest))
        {
            valid = WriteAheadLog.ValidSnapshots(disk, wal, oldest, out commit);
        }

        // If the log confirms no file, its last record is older than all of them.
        if (oldest > LogIndex.Zero && !valid.Any(record => record.Index >= oldest))
        {
            valid = WriteAheadLog.ValidSnapshots(disk, wal, LogIndex.Zero, out commit);
        }

        var problems = new List<Exception>();
        var file = snapshots.LoadNewest(valid, problems) ?? Snapshot.Empty;
        problems.ForEach(problem => warn(problem.Message));
        foreach (var record in valid.Where(record => record.Index > file.Metadata.Index)
            .OrderByDescending(record => record.Index))
        {
            // A record without a database belongs to a leader's snapshot that a crash has interrupted.
            if (record.ConfState is { } configuration && !snapshots.HasFile(record)
                && (Covering(disk, database, record) ?? Covering(disk, snapshots.DatabasePath(record.Index), record))
                    is { } stored
                && OfDatabase(record, configuration, stored) is { } snapshot)
            {
                return new StartingPoint(snapshot, stored.ConsistentIndex, commit, LacksFile: true);
            }
        }

        return new StartingPoint(file, file.Metadata.Index, commit, LacksFile: false)
        {
            ReadEarlierChanges = () => ChangesUpTo(disk, wal, file.Metadata),
        };
    }

    private static List<MembershipChange>? ChangesUpTo(IDisk disk, string wal, SnapshotMetadata last)
    {
        try
        {
            var log = WriteAheadLog.Read(disk, wal, WalSnapshot.Start, static entry => entry.Type != EntryType.Normal);
            var changes = log.Entries.Where(entry => entry.Type != EntryType.Normal && entry.Index <= last.Index);
            return log.Entries.Any(entry => entry.Index == last.Index && entry.Term == last.Term)
                ? [.. changes.Select(static entry => MembershipChange.Read(entry))]
                : null;
        }
        catch (CorruptionException)
        {
            // Segments were purged, or a leader's snapshot has left a gap.
            return null;
        }
    }

    private static DatabaseOutline? Covering(IDisk disk, string? path, WalSnapshot record) =>
        path is not null && DatabaseOutline.Read(disk, path) is { } stored && stored.ConsistentIndex >= record.Index
            ? stored
            : null;

    // Null if raft's configuration contradicts the database's members, as it may after etcd 3.4 and 3.5.
    private static Snapshot? OfDatabase(WalSnapshot record, ConfState recorded, DatabaseOutline stored)
    {
        // A restored database still has the configuration and the version of the old cluster.
        var view = MembershipStore.Read(stored);
        var isRestored = record.Term.Value == 1 && stored.ConsistentIndex == record.Index;
        view.Version = isRestored ? string.Empty : view.Version;
        var configuration = !isRestored && stored.ConfState is { } last && Fits(last, view) ? last : recorded;
        if (!Fits(configuration, view))
        {
            return null;
        }

        foreach (var voter in view.Members.Where(member => configuration.Voters.Contains(member.Id)).ToList())
        {
            view.Set(voter with { IsLearner = false });
        }

        return new Snapshot(new SnapshotMetadata(record.Index, record.Term, configuration), V2Tree.Write(view));
    }

    private static bool Fits(ConfState configuration, MembershipView view) =>
        configuration.Voters.Concat(configuration.Learners).Order()
            .SequenceEqual(view.Members.Select(member => member.Id));
}
