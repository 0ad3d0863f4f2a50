using Netcd.Base;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// Builds index, revisions and lease attachments from a backend file (upstream: store.restore), in one sequential walk
/// over the leaf pages of bucket <c>key</c>. Only the length of the values is read.
/// </summary>
internal static class StoreRestorer
{
    /// <summary>
    /// Returns the contents, and the revision of an accepted but unfinished compaction, if there is one.
    /// </summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static (StoreState State, long? UnfinishedCompaction) Restore(Backend backend, Lessor? lessor)
    {
        var state = new StoreState(backend);
        var finished = MetaBucket.ReadFinishedCompact(backend);
        var scheduled = MetaBucket.ReadScheduledCompact(backend);
        if (finished is { } done)
        {
            state.CompactRevision = done;
            state.RemovedRevision = done;
        }

        // An unfinished compaction may have removed records, too.
        state.RemovedRevision = Math.Max(state.RemovedRevision, scheduled ?? -1);
        var last = RestoreKeys(backend, state.Index, lessor);

        // The newest records may all have been tombstones that compaction removed. The revision must not decrease.
        last = Math.Max(last, finished ?? 1);
        state.CurrentRevision = Math.Max(last, scheduled ?? 1);
        return (state, scheduled > (finished ?? -1) ? scheduled : null);
    }

    private static long RestoreKeys(Backend backend, KeyIndex index, Lessor? lessor)
    {
        var view = backend.AcquireView();
        try
        {
            var previous = new Revision(1, -1);
            var hasLeases = lessor is { Count: > 0 };
            var cursor = view.Pages.KeyCursor();
            for (var found = cursor.First(); found; found = cursor.NextInScan())
            {
                var revision = RevisionKey.Read(cursor.Key, out var tombstone);
                if (revision <= previous)
                {
                    throw new CorruptionException("bucket key", $"revision {revision} follows {previous}");
                }

                previous = revision;
                var record = StoredKeyValue.Parse(cursor.Value);
                index.Restore(record.Key, revision, tombstone, record.CreateRevision, record.Version);
                if (hasLeases)
                {
                    RestoreLease(lessor!, record, tombstone); // Not null, because there are leases.
                }
            }

            return previous.Main;
        }
        finally
        {
            view.Release();
        }
    }

    // A lease that is unknown stays in the record, without effect, as in upstream.
    private static void RestoreLease(Lessor lessor, in StoredKeyValue record, bool tombstone)
    {
        if (tombstone || record.Lease.IsNone || lessor.Attach(record.Lease, record.Key) != LeaseStatus.Ok)
        {
            lessor.Detach(record.Key);
        }
    }
}
