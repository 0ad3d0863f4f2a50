using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Bbolt.Walking;
using Netcd.Store.Checksums;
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
        try
        {
            return Scan(backend, lessor, options);
        }
        catch (DamagedRecordException damage)
        {
            // The next scan gives the record its checksum, so that reading it fails.
            if (backend.Options.Damage is not { } sink || !sink.Report(damage))
            {
                throw;
            }
        }

        lessor?.DetachAll();
        return Scan(backend, lessor, options);
    }

    /// <summary>Seals a file that had no seal. Only an empty one is known to be sound.</summary>
    public static void BeginSeal(Backend backend, RecordDigest records) => backend.ContinueSeal(
        WithState(backend, state => Seal.Of(state, records, isConfirmed: records == default)));

    /// <exception cref="CorruptionException">A bucket other than <c>key</c> does not match the seal.</exception>
    public static void CheckSmallBuckets(Backend backend, Seal seal) => WithState(backend, state =>
    {
        seal.Check(state, ofOutline: true);
        seal.Check(state, ofOutline: false);
        return true;
    });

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

    private static StoreState Scan(Backend backend, Lessor? lessor, StoreOptions options)
    {
        var (seal, sink, leases) = (backend.ReadSeal(), backend.Options.Damage, new LessorKeys(lessor));
        var compacted = WithState(backend, MetaBucket.ReadLastCompact);
        var indexer = new RecordIndexer(new KeyIndex(), leases, compacted, sink?.Known);
        var walk = Walk(backend, indexer.Walk with { ChecksKeys = seal is not null }, options.Scanning);
        if (seal is not null && !indexer.Tally.Matches(seal.Records))
        {
            throw sink?.GoesOn == true ? Locate(backend, seal, sink) : SealCheck.Mismatch();
        }

        backend.TakeFreePages(walk);
        if (seal is null)
        {
            BeginSeal(backend, indexer.Tally.Digest);
        }
        else
        {
            CheckSmallBuckets(backend, seal);
            backend.ContinueSeal(seal with { Records = indexer.Tally.Digest });
        }

        return StateOf(backend, indexer.Index, leases, indexer.LastRevision);
    }

    // Throws if it can name the record.
    private static CorruptionException Locate(Backend backend, Seal seal, IDamageSink sink) =>
        WithState(backend, state =>
        {
            new SealCheck(sink.Known, locates: true).Begin(state, seal).Finish();
            return SealCheck.Mismatch();
        });

    private static T WithState<T>(Backend backend, Func<BboltReadTransaction, T> read)
    {
        var view = backend.AcquireView();
        try
        {
            return read(view.Pages.Transaction);
        }
        finally
        {
            view.Release();
        }
    }
}
