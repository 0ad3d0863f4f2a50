using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Membership;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Reading;

/// <summary>
/// Whether a log belongs to the database of a data directory. A missing or wrong <c>--wal-dir</c> leads to an old copy,
/// or to somebody else's log. docs/formats/recovery.md lists the signs.
/// </summary>
/// <param name="disk">The disk with the files.</param>
/// <param name="layout">Where they are.</param>
/// <param name="start">The snapshot from which the log was read.</param>
/// <param name="log">The log. It must have been read after the database, because the member may run.</param>
/// <param name="database">The database.</param>
internal sealed class LogFit(
    IDisk disk, DataLayout layout, StartingPoint start, WalContent log, DatabaseOutline database)
{
    private readonly MemberId _self = WalMetadata.Decode(log.Metadata.Span, layout.Wal).MemberId;
    private readonly MembershipView _stored = MembershipStore.Read(database);

    /// <summary>Says how far the database is ahead of the log; null if it is not.</summary>
    internal string? Gap =>
        Applied > Last ? $"the log ends at entry {Last}, but the database has applied entry {Applied}" : null;

    private LogIndex Applied => database.ConsistentIndex;

    private LogIndex Last => log.Entries is [.., var last] ? last.Index : start.Record.Index;

    /// <summary>Returns why the log is not the whole log of this member; null if it may be.</summary>
    internal string? FindMisfit() => FindOtherCluster() ?? FindOutdated() ?? FindOtherMember();

    /// <summary>Returns null unless the log and the data directory have no member in common.</summary>
    internal string? FindOtherCluster()
    {
        // A restore by etcd 3.4 leaves the old cluster's members in the database, so the snapshot counts too.
        var voters = start.Snapshot.Metadata.ConfState;
        var known = _stored.Members.Select(static one => one.Id).Concat(_stored.Removed).ToHashSet();
        if (known.Count == 0 || known.Contains(_self) || IdsIn(voters).Contains(_self))
        {
            return null;
        }

        // A member that joins is not in its own database at first.
        var named = log.Entries.Where(static one => one.Type == EntryType.ConfChange)
            .Select(static one => MembershipChange.Read(one).Id)
            .Concat(WriteAheadLog.ValidSnapshots(disk, layout.Wal).SelectMany(static one => IdsIn(one.ConfState)));
        return known.Overlaps(named)
            ? null
            : $"the log in {layout.Wal} is of another cluster than {layout.Database}, which lacks its member {_self}";
    }

    private static IEnumerable<MemberId> IdsIn(ConfState? state) => state?.Voters.Concat(state.Learners) ?? [];

    // netcd applies only entries that it has synced. Go etcd applies a batch while it still writes it, but it has
    // synced the leader's term before, and it waits for the log before it writes a snapshot.
    private string? FindOutdated()
    {
        if (LossMark.Read(disk, layout) is not null)
        {
            return null;
        }

        // The only voter needs no other member's answer, so one batch can begin its term and commit in it.
        var lacksTerm = database.ConsistentTerm > log.State.Term && database.ConsistentTerm > start.Record.Term
            && log.Entries.All(one => one.Term < database.ConsistentTerm) && Applied > start.Record.Index
            && _stored.Members.Count(static one => !one.IsLearner) > 1;
        var reason = Gap is null
            ? lacksTerm && database.IsSealed ? $"it lacks term {database.ConsistentTerm}" : null
            : database.IsSealed || lacksTerm || SnapshotFiles().Any(one => one > Last && one <= Applied) ? Gap : null;
        return reason is null ? null : $"the log in {layout.Wal} is older than the database: {reason}";
    }

    // A database does not say which of its members has written it, so only the files beside it can tell.
    private string? FindOtherMember()
    {
        var other = $"the log in {layout.Wal} is of another member, {_self}";
        if (OwnerOfDefaultLog() is { } owner && owner != _self && _stored.Lists(owner))
        {
            return $"{other}: that in {layout.DefaultWal} is of {owner}";
        }

        if (!start.Snapshot.IsEmpty && !start.LacksFile && start.Record.Index >= SnapshotFiles().LastOrDefault())
        {
            return null;
        }

        // A crash can leave one file without its record. The records of earlier files may have been purged.
        var recorded = WriteAheadLog.ValidSnapshots(disk, layout.Wal).Select(static one => one.Index).ToList();
        var (first, last) = (recorded.DefaultIfEmpty(Last).Min(), LogIndex.Min(Applied, log.State.Commit));
        var unknown = SnapshotFiles().Where(one => one > first && one <= last).Reverse()
            .TakeWhile(one => !recorded.Contains(one)).Count();
        return unknown > 1 ? $"{other}: it records none of the last {unknown} snapshots in {layout.Snapshots}" : null;
    }

    private MemberId? OwnerOfDefaultLog()
    {
        try
        {
            return layout.Wal != layout.DefaultWal && WriteAheadLog.Exists(disk, layout.DefaultWal)
                && WriteAheadLog.ValidSnapshots(disk, layout.DefaultWal) is [.., var newest]
                && WriteAheadLog.Read(disk, layout.DefaultWal, newest, static _ => false) is var content
                    ? WalMetadata.Decode(content.Metadata.Span, layout.DefaultWal).MemberId
                    : null;
        }
        catch (Exception problem) when (problem is CorruptionException or IOException or UnauthorizedAccessException)
        {
            // The member does not need this leftover.
            return null;
        }
    }

    private IEnumerable<LogIndex> SnapshotFiles() => new SnapshotDirectory(disk, layout.Snapshots).Indexes().Order();
}
