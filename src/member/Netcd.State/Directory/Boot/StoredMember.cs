using Netcd.Base;
using Netcd.Base.Records;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.State.Directory.Boot;

/// <summary>The first step of a restart: what the files say. Reading changes none of them.</summary>
/// <param name="Start">The snapshot from which the log was read.</param>
/// <param name="Database">The database that belongs to it, or the stand-in of a quarantine.</param>
/// <param name="Log">The log, which stays locked until this is disposed.</param>
/// <param name="Outlined">The entries up to this one are only an outline: see <see cref="LogOutline"/>.</param>
/// <param name="Metadata">The member's and the cluster's IDs.</param>
/// <param name="History">The members as of the database's last entry.</param>
/// <param name="Committed">The members as of the last committed entry.</param>
/// <param name="Loss">The mark of an earlier loss of entries; null if there is none.</param>
/// <param name="IsStandIn">Whether the database is a stand-in.</param>
internal sealed record StoredMember(
    StartingPoint Start,
    DatabaseOutline Database,
    LockedLog Log,
    LogIndex Outlined,
    WalMetadata Metadata,
    MembershipHistory History,
    MembershipHistory Committed,
    LossMark? Loss,
    bool IsStandIn) : IDisposable
{
    internal WalContent Content => Log.Content;

    internal MemberId Self => Metadata.MemberId;

    /// <summary>The last entry that needs no replay.</summary>
    internal (LogIndex Index, Term Term) Applied => Database.ConsistentIndex >= Start.Snapshot.Metadata.Index
        ? (Database.ConsistentIndex, Database.ConsistentTerm)
        : (Start.Snapshot.Metadata.Index, Start.Snapshot.Metadata.Term);

    /// <param name="options">The member's.</param>
    /// <param name="layout">Its files.</param>
    /// <param name="snapshots">Its snapshot files.</param>
    /// <param name="recovery">Finds the database; null to do without it.</param>
    /// <exception cref="MemberStartException">The files have something that this release does not support.</exception>
    /// <exception cref="CorruptionException">They are damaged.</exception>
    internal static StoredMember Read(
        DirectoryOptions options, DataLayout layout, SnapshotDirectory snapshots, DatabaseRecovery? recovery)
    {
        var start = StateRecovery.FindStart(options, layout, snapshots, mayLackDatabase: recovery is null);
        CheckV2Keys(options, layout, start.Snapshot);
        var database = recovery?.Examine(snapshots, start.Snapshot)
            ?? StandInDatabase.Outline(options.Disk, layout, start.Snapshot);
        var applied = database.ConsistentIndex;
        Invariant.Check(recovery is null || applied >= start.Snapshot.Metadata.Index, $"the database is behind");
        var (log, outlined) = LockLog(options, layout, start, LogIndex.Min(start.Commit, applied));
        try
        {
            Invariant.Check(outlined <= applied, $"entry {outlined} is to be applied without its data");
            CheckV2Writes(options, log.Content.Entries);
            var (history, committed) = FollowMembers(options, start, log.Content, database);
            var metadata = WalMetadata.Decode(log.Content.Metadata.Span, layout.Wal);
            var loss = LossMark.Read(options.Disk, layout);
            var stored = new StoredMember(
                start, database, log, outlined, metadata, history, committed, loss, IsStandIn: recovery is null);
            Invariant.Check(history.Index <= stored.Applied.Index, $"the members are ahead of the database");
            return stored;
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    public void Dispose() => Log.Dispose();

    private static (LockedLog Log, LogIndex Outlined) LockLog(
        DirectoryOptions options, DataLayout layout, StartingPoint start, LogIndex settled)
    {
        var outline = new LogOutline(options.ForceNewCluster ? LogIndex.Zero : settled);
        var log = WriteAheadLog.Examine(options.Disk, layout.Wal, start.Record, options.Wal, outline.Substitute);
        if (outline.LastIndex > LogIndex.Zero && log.Content.AmbiguousIndex > start.Record.Index)
        {
            // These entries cannot be read for followers later, so they are needed in memory.
            log.Dispose();
            return LockLog(options, layout, start, LogIndex.Zero);
        }

        return (log, outline.LastIndex);
    }

    private static (MembershipHistory Stored, MembershipHistory Committed) FollowMembers(
        DirectoryOptions options, StartingPoint start, WalContent content, DatabaseOutline database)
    {
        var history = MembershipHistory.Follow(start, content, database);
        DataVersions.Check(history.View.Version, database.StorageVersion);
        if (content.State.Commit <= database.ConsistentIndex)
        {
            return (history, history);
        }

        // After a crash, only the log may have the entry that raised the version.
        var committed = MembershipHistory.Follow(start, content, database);
        foreach (var entry in content.Entries.TakeWhile(entry => entry.Index <= content.State.Commit))
        {
            committed.Predict(entry, options.LearnersMax);
        }

        DataVersions.Check(committed.View.Version, storageVersion: null);
        return (history, committed);
    }

    // Source: AssertNoV2StoreContent of etcd's server/storage/util.go.
    private static void CheckV2Keys(DirectoryOptions options, DataLayout layout, Snapshot snapshot)
    {
        if (snapshot.IsEmpty
            || !V2Tree.HoldsUserKeys(snapshot.Data, $"{layout.Snapshots}: snapshot {snapshot.Metadata.Index}"))
        {
            return;
        }

        if (!options.DropsV2Keys)
        {
            options.Log?.Log(
                RaftLogLevel.Warning,
                "version 2 keys are not supported",
                ("to-drop-them", "--v2-deprecation=write-only-skip-check"));
            throw new MemberStartException(
                "detected disallowed custom content in v2store for stage --v2-deprecation=write-only");
        }

        options.Log?.Log(
            RaftLogLevel.Warning,
            "WARNING: --v2-deprecation=write-only-skip-check is enabled; v2 content detected, but validation check is "
            + "being bypassed",
            ("snapshot-index", snapshot.Metadata.Index.ToString()));
    }

    // Another program may have kept these keys, so only the operator can decide to drop them.
    private static void CheckV2Writes(DirectoryOptions options, IReadOnlyList<Entry> entries)
    {
        if (!options.DropsV2Keys && V2Writes.FindFirst(entries) is var (index, path))
        {
            throw new MemberStartException(
                $"the log has keys of the version 2 API, which are not supported: entry {index} writes {path}. "
                + "--v2-deprecation=write-only-skip-check starts without them");
        }
    }
}
