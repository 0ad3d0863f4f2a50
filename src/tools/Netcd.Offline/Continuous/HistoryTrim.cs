using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Offline.Maintenance;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Offline.Continuous;

/// <summary>Compacts a database at its latest revision and defragments it.</summary>
internal static class HistoryTrim
{
    private const int RevisionsPerCommit = 10_000;

    internal static void Run(OfflineTools tools, string path, long latest, CancellationToken cancellation)
    {
        var copy = path + ".tmp";
        using (var database = DataFile.Open(tools.Disk, path, new BboltOptions { NoSync = true, ReleasesPages = true }))
        {
            var old = FindOld(tools, database, latest, cancellation);
            for (var start = 0; start < old.Length; start += RevisionsPerCommit)
            {
                cancellation.ThrowIfCancellationRequested();
                using var deleting = database.BeginWrite();
                deleting.CreateBucket(Buckets.NameOf(BucketId.Key))
                    .Delete(new RevisionKeyList(old, start, Math.Min(RevisionsPerCommit, old.Length - start)));
                deleting.Commit();
                tools.Progress?.Invoke("compacting", start, old.Length);
            }

            MarkCompacted(database, latest);
            Defragmenter.Copy(tools, database, copy, cancellation);
        }

        tools.Disk.Rename(copy, path);
    }

    // As in a member, the deletions of the latest revision stay.
    private static RemovedRevision[] FindOld(
        OfflineTools tools, BboltDatabase database, long latest, CancellationToken cancellation)
    {
        List<RemovedRevision> old = [];
        var live = new Dictionary<byte[], Revision>(KeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        KeyScan.Run(
            tools,
            database,
            "finding old revisions",
            (Revision revision, bool isDeletion, in StoredKeyValue record) =>
            {
                if (live.TryGetValue(record.Key, out var before))
                {
                    old.Add(new RemovedRevision(before, IsTombstone: false));
                }

                if (!isDeletion)
                {
                    live[record.Key] = revision;
                    return;
                }

                live.Remove(record.Key);
                if (revision.Main < latest)
                {
                    old.Add(new RemovedRevision(revision, IsTombstone: true));
                }
            },
            cancellation);
        return [.. old.Order()];
    }

    private static void MarkCompacted(BboltDatabase database, long latest)
    {
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var revision = key[..RevisionKey.Write(key, new Revision(latest, 0), tombstone: false)];
        using var transaction = database.BeginWrite();
        var meta = transaction.CreateBucket(Buckets.NameOf(BucketId.Meta));
        meta.Put(MetaBucket.ScheduledCompactKey, revision);
        meta.Put(MetaBucket.FinishedCompactKey, revision);
        transaction.Commit();
    }
}
