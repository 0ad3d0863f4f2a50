using Netcd.Backup.Age;
using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Offline.Backups;
using Netcd.Store.Schema;

namespace Netcd.Offline.Continuous;

/// <summary>
/// Compares a rebuilt database with the hashes that the cluster gave. Its history reaches further back than the
/// cluster's did, so each hash leaves out what the cluster had compacted then. Two passes serve all hashes.
/// </summary>
/// <remarks>Source of the hash: etcd's server/storage/mvcc/hash.go.</remarks>
internal sealed class HistoryHashes(
    OfflineTools tools, BboltDatabase database, SnapshotName snapshot, IReadOnlyList<AgeIdentity> identities)
{
    private const int BytesPerRelease = 8 << 20;
    private const int RecordBytesMin = 1024;

    /// <summary>Returns for each proof whether the database matches it; null if they cannot be compared.</summary>
    /// <param name="proofs">Proofs of revisions that the database has.</param>
    /// <param name="cancellation">Stops the work.</param>
    internal bool?[] Compare(IReadOnlyList<HistoryProof> proofs, CancellationToken cancellation)
    {
        var ends = proofs.Any(static proof => proof.CompactRevision > 0) ? FindEnds(cancellation) : null;
        var hashes = proofs.Select(static _ => Crc32C.Update(0, Buckets.NameOf(BucketId.Key))).ToArray();
        var hasKeys = new bool[proofs.Count];
        using var transaction = database.BeginRead();
        var keys = transaction.Bucket(Buckets.NameOf(BucketId.Key));
        var (index, done, unreleased) = (0, 0L, 0L);
        var cursor = keys.Cursor();
        for (var isMore = cursor.First(); isMore; isMore = cursor.NextInScan(), index++)
        {
            var revision = RevisionKey.Read(cursor.Key, out _).Main;
            for (var i = 0; i < proofs.Count; i++)
            {
                var isLive = ends?[index] > proofs[i].Revision;
                if (revision <= proofs[i].Revision && (revision > proofs[i].CompactRevision || isLive))
                {
                    hashes[i] = Crc32C.Update(Crc32C.Update(hashes[i], cursor.Key), cursor.Value);
                    hasKeys[i] |= isLive;
                }
            }

            done += cursor.Value.Length;
            if ((unreleased += Math.Max(cursor.Value.Length, RecordBytesMin)) >= BytesPerRelease)
            {
                unreleased = 0;
                transaction.ReleasePages();
                cancellation.ThrowIfCancellationRequested();
                tools.Progress?.Invoke("comparing with the cluster's hashes", done, transaction.SizeBytes);
            }
        }

        var compacted = CompactionOf(transaction);
        var recipients = identities.Select(static one => one.Recipient).ToList();
        return [.. proofs.Select(Judge)];

        bool? Judge(HistoryProof proof, int i) => proof switch
        {
            // Only a rollback undoes a compaction.
            _ when proof.CompactRevision < compacted =>
                proof.IsLatestCompaction && proof.Time > snapshot.Time ? false : null,

            // Without a live key, etcd hashes whatever its compaction has not deleted yet.
            { CompactRevision: > 0 } when !hasKeys[i] => null,
            _ => ChecksumSeal.Matches(proof.Seal, hashes[i], proof.Revision, recipients),
        };
    }

    private static long CompactionOf(BboltReadTransaction transaction) => Math.Max(
        RestoredDatabase.MetaRevision(transaction, MetaBucket.ScheduledCompactKey),
        RestoredDatabase.MetaRevision(transaction, MetaBucket.FinishedCompactKey));

    // Returns for each record the revision from which on it is not the value of its key.
    private List<long> FindEnds(CancellationToken cancellation)
    {
        List<long> ends = [];
        var live = new Dictionary<byte[], int>(KeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        KeyScan.Run(
            tools,
            database,
            "finding old revisions",
            (Revision revision, bool isDeletion, in StoredKeyValue record) =>
            {
                if (live.TryGetValue(record.Key, out var before))
                {
                    ends[before] = revision.Main;
                }

                if (isDeletion)
                {
                    live.Remove(record.Key);
                }
                else
                {
                    live[record.Key] = ends.Count;
                }

                ends.Add(isDeletion ? revision.Main : long.MaxValue);
            },
            cancellation);
        return ends;
    }
}
