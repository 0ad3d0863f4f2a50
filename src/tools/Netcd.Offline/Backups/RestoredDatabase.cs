using System.Buffers.Binary;
using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Membership;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Opening;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Offline.Backups;

/// <summary>
/// Replaces the data of the old cluster in a copied backup, in one transaction: the members, the consistent index
/// and, if requested, the newest revision. Keys change only by losing <see cref="StrayTombstones"/>.
/// </summary>
internal sealed class RestoredDatabase(OfflineTools tools, string path)
{
    /// <param name="formation">The members from now on.</param>
    /// <param name="options">The bump, and whether the alarms end.</param>
    /// <param name="start">Where the log continues, for a recovery; null for a new log.</param>
    /// <param name="removed">The members to mark as removed.</param>
    /// <returns>The versions that the backup had, and the term of its last entry if it states one.</returns>
    /// <exception cref="OfflineException">The file is damaged, or not a database of etcd.</exception>
    internal (StoredVersions Versions, Term Term) Rewrite(
        ClusterFormation formation, RestoreOptions options, SnapshotMetadata? start = null,
        IReadOnlyList<MemberId>? removed = null)
    {
        using var database = DataFile.Open(
            tools.Disk, path, new BboltOptions { GrowthBytes = 0, ReleasesPages = true });
        try
        {
            CheckSeal(database, options);
            var versions = StoredVersions.Read(database);
            var latest = options.BumpRevision > 0 ? LatestRevision(database) : 0;
            var stray = FindStrayTombstones(database);
            using var transaction = database.BeginWrite();
            if (stray.Length > 0)
            {
                Bucket(transaction, BucketId.Key).Delete(new RevisionKeyList(stray, 0, stray.Length));
            }

            TrimMembers(transaction);
            if (options.BumpRevision > 0)
            {
                Bump(transaction, latest, options.BumpRevision);
            }

            AddMembers(transaction, formation);
            foreach (var id in removed ?? [])
            {
                Bucket(transaction, BucketId.MembersRemoved)
                    .Put(Encoding.ASCII.GetBytes(id.ToString()), MembershipStore.RemovedValue);
            }

            if (options.ClearsAlarms && transaction.Bucket(Buckets.NameOf(BucketId.Alarm)) is { } alarms
                && alarms.TrySeek([], out _, out _))
            {
                tools.Warn("the cluster had an alarm when the snapshot was taken. The restored one starts without it");
                Clear(alarms);
            }

            var meta = Bucket(transaction, BucketId.Meta);
            var term = meta.TryGet(MetaBucket.TermKey, out var old) && old.Length == sizeof(ulong)
                ? new Term(BinaryPrimitives.ReadUInt64BigEndian(old))
                : default;
            Span<byte> number = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(number, start?.Index.Value ?? (ulong)formation.Members.Count);
            meta.Put(MetaBucket.ConsistentIndexKey, number);
            BinaryPrimitives.WriteUInt64BigEndian(number, start?.Term.Value ?? 1);
            meta.Put(MetaBucket.TermKey, number);
            if (start is { } continued)
            {
                meta.Put(MetaBucket.ConfStateKey, ConfStateJson.Write(continued.ConfState));
            }

            transaction.Commit();
            return (versions, term);
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Message, corruption);
        }
    }

    private static RemovedRevision[] FindStrayTombstones(BboltDatabase database)
    {
        using var transaction = database.BeginRead();
        var scheduled = MetaRevision(transaction, MetaBucket.ScheduledCompactKey);
        return scheduled > MetaRevision(transaction, MetaBucket.FinishedCompactKey)
            && transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out var keys)
                ? StrayTombstones.Find(keys, scheduled)
                : [];
    }

    private void TrimMembers(BboltWriteTransaction transaction)
    {
        tools.Info("Trimming membership information from the backend...");
        Clear(transaction.CreateBucket(Buckets.NameOf(BucketId.Members)));
        Clear(transaction.CreateBucket(Buckets.NameOf(BucketId.MembersRemoved)));
        transaction.CreateBucket(Buckets.NameOf(BucketId.Cluster));
    }

    private void AddMembers(BboltWriteTransaction transaction, ClusterFormation formation)
    {
        var members = transaction.CreateBucket(Buckets.NameOf(BucketId.Members));
        foreach (var member in formation.Members)
        {
            members.Put(Encoding.ASCII.GetBytes(member.Id.ToString()), MemberJson.Write(member));
            tools.Info(
                "added member",
                ("cluster-id", formation.ClusterId.ToString("x")),
                ("local-member-id", "0"),
                ("added-peer-id", member.Id.ToString()),
                ("added-peer-peer-urls", member.PeerUrls),
                ("added-peer-is-learner", false));
        }
    }

    internal static void Clear(BboltWriteBucket bucket)
    {
        while (bucket.TrySeek([], out var key, out _))
        {
            bucket.Delete(key);
        }
    }

    // Adds a record without a key at the new revision, because a store continues from the highest revision that it
    // finds. Also schedules a compaction, which runs when a member starts.
    private void Bump(BboltWriteTransaction transaction, long latest, ulong amount)
    {
        if (amount > long.MaxValue - (ulong)latest)
        {
            throw new OfflineException(
                $"revision {latest} cannot be bumped by {amount}: the highest possible revision is {long.MaxValue}");
        }

        var bumped = latest + (long)amount;
        tools.Info(
            "bumping latest revision",
            ("latest-revision", latest),
            ("bump-amount", (long)amount),
            ("new-latest-revision", bumped));
        tools.Info("marking revision compacted", ("revision", bumped));
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var revision = key[..RevisionKey.Write(key, new Revision(bumped, 0), tombstone: false)];
        Bucket(transaction, BucketId.Key).Put(revision, []);
        Bucket(transaction, BucketId.Meta).Put(MetaBucket.ScheduledCompactKey, revision);
    }

    /// <summary>Returns the revision that a member would start with; 0 if nothing was ever written.</summary>
    internal long LatestRevision(BboltDatabase database)
    {
        using var transaction = database.BeginRead();
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out var keys))
        {
            throw Missing(BucketId.Key);
        }

        // A compaction by an older etcd may have removed the newest records, if they were tombstones.
        var cursor = keys.Cursor();
        return Math.Max(
            cursor.Last() ? RevisionKey.Read(cursor.Key, out _).Main : 0,
            Math.Max(
                MetaRevision(transaction, MetaBucket.ScheduledCompactKey),
                MetaRevision(transaction, MetaBucket.FinishedCompactKey)));
    }

    internal static long MetaRevision(BboltReadTransaction transaction, ReadOnlySpan<byte> key) =>
        transaction.TryGetBucket(Buckets.NameOf(BucketId.Meta), out var meta) && meta.TryGet(key, out var value)
            ? RevisionKey.Read(value, out _).Main
            : 0;

    private BboltWriteBucket Bucket(BboltWriteTransaction transaction, BucketId id) =>
        transaction.Bucket(Buckets.NameOf(id)) ?? throw Missing(id);

    private OfflineException Missing(BucketId id) =>
        new($"failed to find a bucket: {path} has no bucket \"{Encoding.ASCII.GetString(Buckets.NameOf(id))}\"");

    // The commit erases the seal, and the next start would take the damage for data.
    private void CheckSeal(BboltDatabase database, RestoreOptions options)
    {
        try
        {
            SealCheck.Run(database);
        }
        catch (CorruptionException damage)
        {
            var found = damage.Problem + (damage is DamagedRecordException record ? $" (key {record.Key})" : "");
            if (!options.AcceptsDamage)
            {
                throw new OfflineException(
                    $"the database is damaged: {found}. Use another copy. If there is none, "
                    + "\"etcdutl restore --skip-hash-check\" restores it with wrong data");
            }

            tools.Warn($"the restored database has wrong data: {found}");
        }
    }
}
