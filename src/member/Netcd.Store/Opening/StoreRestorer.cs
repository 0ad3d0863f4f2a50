using Netcd.Base;
using Netcd.Bbolt.Walking;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Opening;

/// <summary>
/// Builds index, revisions, lease attachments and free pages from a backend file (upstream: store.restore), in one walk
/// through the file.
/// </summary>
internal static class StoreRestorer
{
    private const int ProgressBytes = 64 << 20;

    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static StoreState Restore(Backend backend, Lessor? lessor, StoreOptions options)
    {
        var leases = new LessorKeys(lessor);
        var indexer = new RecordIndexer(new KeyIndex(), leases);
        backend.TakeFreePages(Walk(backend, indexer.Walk, options.Scanning));
        return StateOf(backend, indexer.Index, leases, indexer.LastRevision);
    }

    public static PageWalk Walk(Backend backend, WalkOptions options, Action<long, long>? progress)
    {
        var view = backend.AcquireView();
        try
        {
            var walk = view.Pages.Transaction.BeginWalk(options);
            while (walk.Continue(ProgressBytes))
            {
                progress?.Invoke(walk.ReadBytes, view.Pages.SizeBytes);
            }

            return walk;
        }
        finally
        {
            view.Release();
        }
    }

    public static StoreState StateOf(Backend backend, KeyIndex index, LessorKeys leases, long lastRevision)
    {
        var state = new StoreState(backend, index, new OrphanedKeys(leases.Orphans, lastRevision));
        var finished = MetaBucket.ReadFinishedCompact(backend);
        var scheduled = MetaBucket.ReadScheduledCompact(backend);
        if (finished is { } done)
        {
            state.CompactRevision = done;
        }

        // An unfinished compaction may have removed records, too.
        state.RemovedRevision = Math.Max(finished ?? -1, scheduled ?? -1);

        // The newest records may all have been tombstones that compaction removed. The revision must not decrease.
        state.CurrentRevision = Math.Max(lastRevision, state.RemovedRevision);
        return state;
    }
}
