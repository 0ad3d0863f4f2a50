using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Bbolt.Walking;
using Netcd.Disk;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Opening;

/// <summary>The index, leases' keys and free pages of a file that is not open yet. It opens one store, once.</summary>
public sealed class ScannedDatabase
{
    private readonly KeyLeases _leases = new();
    private readonly RecordIndexer _indexer;
    private readonly PageWalk _walk;

    /// <summary>Checks the whole file, without changing it.</summary>
    /// <exception cref="CorruptionException">The file is damaged or incomplete.</exception>
    internal ScannedDatabase(IDisk disk, string path, PageExtract? extract)
    {
        using var database = BboltDatabase.Open(disk, path, new BboltOptions { ReadOnly = true, NoLock = true });
        using var transaction = database.BeginRead();
        ConsistentIndex = BackendFile.ReadConsistentIndex(transaction, path);
        _indexer = new RecordIndexer(new KeyIndex(), _leases, MetaBucket.ReadLastCompact(transaction), known: null)
        {
            MayBeShortened = extract is not null,
        };
        _walk = transaction.BeginWalk(_indexer.Walk with { ChecksKeys = true, Extract = extract });
        _walk.Continue(long.MaxValue);
    }

    /// <summary>The last entry whose effects the file has; zero if none is recorded.</summary>
    public LogIndex ConsistentIndex { get; }

    /// <summary>Opens the file that was scanned, which may have another name by now.</summary>
    public Backend Open(IDisk disk, string path, BackendOptions options, Action<Exception> onFatal)
    {
        var backend = Backend.OpenAsFound(disk, path, options, onFatal);
        backend.TakeFreePages(_walk);
        backend.DeleteLeftovers();
        return backend;
    }

    internal StoreState Restore(Backend backend, Lessor? lessor)
    {
        var keys = new LessorKeys(lessor);
        _leases.CopyTo(keys);
        StoreRestorer.BeginSeal(backend, _indexer.Tally.Digest);
        return StoreRestorer.StateOf(backend, _indexer.Index, keys, _indexer.LastRevision);
    }
}
