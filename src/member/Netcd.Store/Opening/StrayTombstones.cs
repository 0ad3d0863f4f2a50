using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Opening;

/// <summary>
/// Finds the tombstones that stand before a gap in their key's history. An earlier netcd leaves them in a file whose
/// compaction is unfinished. etcd would take the put after the gap for version 1, so they are deleted before the file
/// is passed on.
/// </summary>
/// <remarks>
/// <code>
/// written     put v1, tombstone, put v1, put v2, put v3
/// in the file         tombstone,                 put v3
/// </code>
/// <para>
/// They are below an accepted compaction, which would delete them anyway. A start looks for them only if the index has
/// met a gap.
/// </para>
/// </remarks>
internal static class StrayTombstones
{
    /// <summary>Returns the stray tombstones of bucket <c>key</c> in ascending order.</summary>
    /// <param name="keys">The bucket.</param>
    /// <param name="compactRevision">Main revision of the unfinished compaction.</param>
    /// <exception cref="CorruptionException">The bucket is damaged.</exception>
    public static RemovedRevision[] Find(BboltBucket keys, long compactRevision)
    {
        List<RemovedRevision> stray = [];

        // For each key, the tombstones since its last put.
        var deleted = new Dictionary<byte[], List<RemovedRevision>>(KeyComparer.Instance)
            .GetAlternateLookup<ReadOnlySpan<byte>>();
        var cursor = keys.Cursor();
        for (var found = cursor.First(); found; found = cursor.NextInScan())
        {
            var revision = RevisionKey.Read(cursor.Key, out var tombstone);
            if (revision.Main > compactRevision)
            {
                break;
            }

            var record = StoredKeyValue.Parse(cursor.Value);
            if (!tombstone)
            {
                if (deleted.Remove(record.Key, out _, out var before) && record.Version > 1)
                {
                    stray.AddRange(before);
                }
            }
            else if (revision.Main < compactRevision)
            {
                if (!deleted.TryGetValue(record.Key, out var tombstones))
                {
                    deleted[record.Key] = tombstones = new List<RemovedRevision>(1);
                }

                tombstones.Add(new RemovedRevision(revision, IsTombstone: true, Crc32C.Update(0, cursor.Value)));
            }
        }

        stray.Sort();
        return [.. stray];
    }

    /// <summary>Deletes them with the next commit of a backend whose store was just restored.</summary>
    internal static void Delete(Backend backend, long compactRevision)
    {
        var view = backend.AcquireView();
        try
        {
            var stray = Find(view.Pages.Bucket(BucketId.Key), compactRevision);
            using (backend.EnterWrite())
            {
                backend.DeleteRevisions(stray);
            }
        }
        finally
        {
            view.Release();
        }
    }
}
