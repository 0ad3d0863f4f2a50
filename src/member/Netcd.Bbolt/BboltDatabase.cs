using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Bbolt.Checking;
using Netcd.Bbolt.Free;
using Netcd.Bbolt.Pages;
using Netcd.Bbolt.Reading;
using Netcd.Bbolt.Stamps;
using Netcd.Bbolt.Walking;
using Netcd.Bbolt.Writing;
using Netcd.Disk;
using Netcd.Disk.Background;

namespace Netcd.Bbolt;

/// <summary>
/// A database file in bbolt's format. Read transactions begin and end on any thread; they and the writer never wait for
/// each other. Only one write transaction may be open at a time, which the caller must ensure.
/// </summary>
public sealed class BboltDatabase : IDisposable
{
    private readonly BboltOptions _options;
    private readonly DatabaseFile _file;
    private readonly Lock _lock = new();
    private readonly Arena _arena = new();
    private readonly PendingPages _pending = new();
    private readonly PageWriter _pageWriter;
    private readonly UsedPageMap _usedPages;

    // Guarded by _lock.
    private readonly ReaderTable _readers = new();
    private bool _isClosed;
    private bool _isWriting;

    // From BeginDisposeReplaced until Dispose: no transaction begins, but the file and its maps stay open.
    private bool _isShrinking;
    private Exception? _failure;

    // The newest committed state; replaced under _lock, read anywhere.
    private volatile PageSource _current;

    // Written by the write transaction only.
    private MetaPages _metas;
    private FreePages _free;
    private bool _knowsFreePages;
    private long _freePages;
    private long _freeRunPages;
    private long _pendingPages;
    private long _heldPages;

    private BboltDatabase(DatabaseFile file, MetaPages metas, BboltOptions options)
    {
        _file = file;
        _metas = metas;
        _options = options;
        _pageWriter = new PageWriter(file.File, metas.Active.PageSizeBytes, syncs: !options.NoSync);
        _usedPages = new UsedPageMap(metas.Active.PageSizeBytes);
        _current = new PageSource(file.Map, file.Path, metas.Active);
        _free = new FreePages();
    }

    public string Path => _file.Path;

    public int PageSizeBytes => _current.Meta.PageSizeBytes;

    /// <summary>Number of the last committed transaction.</summary>
    public TxId TxId => new(_current.Meta.TxId);

    /// <summary>Logical size in bytes of the committed state: high water mark times page size.</summary>
    public long SizeBytes => _current.Meta.SizeBytes;

    /// <summary>Bytes in pages that the next write transaction can reuse, as of the last one.</summary>
    public long FreeBytes => Interlocked.Read(ref _freePages) * PageSizeBytes;

    /// <summary>Bytes in the longest run of free pages.</summary>
    public long FreeRunBytes => Interlocked.Read(ref _freeRunPages) * PageSizeBytes;

    /// <summary>Size minus free pages (etcd's "db size in use").</summary>
    public long SizeInUseBytes => SizeBytes - FreeBytes;

    /// <summary>The part of it that a copy needs: without the pages that only earlier states use.</summary>
    public long LiveBytes => SizeInUseBytes - (Interlocked.Read(ref _pendingPages) * PageSizeBytes);

    /// <summary>
    /// Bytes in pages that cannot be reused only because of open read transactions, as of the beginning of the last
    /// write transaction.
    /// </summary>
    public long HeldBytes => Interlocked.Read(ref _heldPages) * PageSizeBytes;

    internal PhaseTimer? CommitPhases => _options.CommitPhases;

    /// <summary>Read transactions open now.</summary>
    public int OpenReadTransactions
    {
        get
        {
            lock (_lock)
            {
                return _readers.Count;
            }
        }
    }

    /// <summary>Opens a database, creating it if the file is missing or empty.</summary>
    /// <exception cref="DatabaseLockedException">Another process has it open.</exception>
    /// <exception cref="CorruptionException">The file is not a valid database; it was not changed.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static BboltDatabase Open(IDisk disk, string path, BboltOptions options)
    {
        var file = DatabaseFile.Open(disk, path, options, out var metas);
        try
        {
            var database = new BboltDatabase(file, metas, options);
            if (!options.ReadOnly && !options.DefersFreePages)
            {
                database.FindFreePages();
            }

            return database;
        }
        catch
        {
            file.CloseFile();
            file.CloseMaps();
            throw;
        }
    }

    /// <summary>Whether a file is empty or was never created completely. Opening it to write creates it.</summary>
    public static bool IsUnwritten(IDisk disk, string path, int pageSizeBytes)
    {
        using var file = disk.Open(path, DiskOpenMode.Read);
        return NewDatabase.IsWanted(file, pageSizeBytes);
    }

    /// <summary>
    /// Call it after renaming the file, so that errors have its new name. Must not run during a write transaction.
    /// </summary>
    public void NoteRename(string path)
    {
        lock (_lock)
        {
            Invariant.Check(!_isWriting, $"renaming {Path} during a write transaction");
            _file.File.NoteRename(path);
            _current = new PageSource(_file.Map, Path, _current.Meta);
        }
    }

    /// <summary>Begins a read transaction on the newest committed state. Thread safe.</summary>
    public BboltReadTransaction BeginRead()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            _readers.Add(_current.Meta.TxId);
            return new BboltReadTransaction(this, new PageSource(_file.Map, _file.Path, _current.Meta));
        }
    }

    /// <summary>Begins the write transaction; no other may be open.</summary>
    /// <exception cref="DatabaseFailedException">
    /// An earlier commit failed and left the state on disk unknown.
    /// </exception>
    public BboltWriteTransaction BeginWrite()
    {
        ulong[] readers;
        long readersVersion;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            if (_options.ReadOnly)
            {
                throw new InvalidOperationException($"{Path} is open for reading only.");
            }

            if (_failure is not null)
            {
                throw new DatabaseFailedException(Path, _failure);
            }

            Invariant.Check(!_isWriting, $"a second write transaction on {Path}");
            _isWriting = true;
            readers = _readers.ToArray();
            readersVersion = _readers.ReleaseVersion;
        }

        try
        {
            FindFreePages();

            // A reader that begins from here on pins the newest state, which uses none of the released pages.
            _pending.Release(_free, readers, readersVersion, Path);
        }
        catch (Exception failure)
        {
            lock (_lock)
            {
                _isWriting = false;
                _failure = failure;
            }

            throw;
        }

        Interlocked.Exchange(ref _heldPages, _pending.Count);
        UpdateFreeCount();
        var space = new WriteSpace(_current, _arena, _free);
        return new BboltWriteTransaction(this, space, _metas.NextTxId);
    }

    /// <summary>
    /// Takes the pages that a complete walk has not reached as the free ones, unless those are known. The walk may have
    /// read this file through another object. Must not run during a write transaction.
    /// </summary>
    public void TakeFreePages(PageWalk walk)
    {
        if (!_knowsFreePages)
        {
            Invariant.Check(walk.IsComplete && walk.Meta == _current.Meta, $"{Path}: the walk is of another state");
            SetFreePages(walk.Used);
        }
    }

    /// <summary>
    /// Returns the <see cref="BboltWriteTransaction.Tag"/> of the last commit; zero if it had none, as those of other
    /// programs do. Must not run during a write transaction.
    /// </summary>
    public UInt128 ReadTag() => ReadStamp()?.Tag ?? 0;

    /// <summary>
    /// Returns the <see cref="BboltWriteTransaction.Note"/> of the last commit, padded with zeros. It is empty or all
    /// zeros if the commit had none. Must not run during a write transaction.
    /// </summary>
    public ReadOnlyMemory<byte> ReadNote() => ReadStamp()?.Note ?? default;

    /// <summary>
    /// Takes the free pages from the map that a commit with a tag has stored. False if there is none, or it is damaged.
    /// Call it before the first write transaction.
    /// </summary>
    public bool TryLoadFreePages()
    {
        Invariant.Check(!_isWriting && _pending.Count == 0, $"{Path}: the free pages are loaded after a write");
        if (ReadStamp() is not { } stamp || stamp.Tag == 0 || _usedPages.TryLoad(_current, stamp) is not { } taken)
        {
            return false;
        }

        SetFreePages(taken);
        return true;
    }

    /// <summary>
    /// Returns a walk through the newest state that fails unless it reaches exactly the pages that count as used here.
    /// Must not run during a write transaction; the walk may.
    /// </summary>
    public PageWalk BeginAudit(BboltReadTransaction newest, WalkOptions options)
    {
        Invariant.Check(!_isWriting && _knowsFreePages && newest.TxId == TxId, $"{Path}: the state is not the newest");
        return new PageWalk(newest.Source, options)
        {
            Expected = _usedPages.Derive((int)_current.Meta.HighWaterMark, _free, _pending),
            Device = new DeviceCheck(_file.File, newest.Source),
        };
    }

    /// <summary>Returns a walk with a <see cref="PageWalk.Device"/>, and drops the file from the cache first.</summary>
    public PageWalk BeginDeviceWalk(BboltReadTransaction state, WalkOptions options)
    {
        _file.File.DropCache(0, _file.File.Length);
        return new PageWalk(state.Source, options) { Device = new DeviceCheck(_file.File, state.Source) };
    }

    /// <summary>
    /// Runs the full consistency check (bbolt check): every page below the high water mark is reachable once or free,
    /// keys are sorted, and separators match. Must not run during a write transaction.
    /// </summary>
    /// <returns>The problems found; empty for a valid database.</returns>
    public IReadOnlyList<DatabaseProblem> Check()
    {
        lock (_lock)
        {
            Invariant.Check(!_isWriting, $"check of {Path} during a write transaction");
        }

        using var transaction = BeginRead();
        return new Checker(transaction.Source, _options.ReleasesPages)
            .Run(_knowsFreePages ? _free : null, _pending, _usedPages.OwnPages);
    }

    /// <summary>
    /// Bytes in pages that cannot be reused because of one read transaction, possibly among others. Must not run while
    /// a write transaction begins or commits.
    /// </summary>
    public long HeldBytesOf(BboltReadTransaction transaction) =>
        _pending.CountSeenBy(transaction.TxId.Value) * PageSizeBytes;

    /// <summary>
    /// Closes the file and releases its lock. Open read transactions stay usable; the last of them unmaps the file. No
    /// write transaction may be open.
    /// </summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_isClosed && !_isShrinking)
            {
                return;
            }

            Invariant.Check(!_isWriting, $"closing {Path} during a write transaction");
            (_isClosed, _isShrinking) = (true, false);
            _file.CloseFile();
            CloseMapsIfUnread();
        }
    }

    /// <summary>
    /// Begins to close a database after another file has durably taken its name. Once no read transaction is open,
    /// <see cref="TryShrinkReplaced"/> frees its blocks gradually. <see cref="Dispose"/> frees the rest.
    /// </summary>
    /// <returns>False if the database is closed now, because somebody else can still read the file.</returns>
    public bool BeginDisposeReplaced()
    {
        lock (_lock)
        {
            if (_isClosed || !_file.File.IsOrphan)
            {
                Dispose();
                return false;
            }

            Invariant.Check(!_isWriting, $"closing {Path} during a write transaction");
            (_isClosed, _isShrinking) = (true, true);
            return true;
        }
    }

    /// <summary>Frees a few megabytes of a replaced file; false if there is nothing more to gain.</summary>
    /// <remarks>
    /// Shrinking also empties the maps. Unmapping gigabytes at once would block every allocation of address space.
    /// </remarks>
    public bool TryShrinkReplaced()
    {
        lock (_lock)
        {
            Invariant.Check(_isShrinking && _readers.Count == 0, $"shrinking {Path} while it is in use");
        }

        return OrphanFile.TryShrink(_file.File);
    }

    internal bool IsClosed
    {
        get
        {
            lock (_lock)
            {
                return _isClosed;
            }
        }
    }

    internal void EndRead(BboltReadTransaction transaction)
    {
        lock (_lock)
        {
            _readers.Remove(transaction.TxId.Value);
            CloseMapsIfUnread();
        }
    }

    /// <summary>
    /// Writes pages, then the meta. A failure before the first sync leaves the committed state intact, because only
    /// free pages were written. After a failed sync it is unknown what a later sync would make durable. A meta whose
    /// write failed may still be valid on disk, while its pages would count as free here. Both therefore end all
    /// writing.
    /// </summary>
    internal void Commit(WriteSpace space, Meta meta, BboltWriteTransaction transaction, bool isAtomic)
    {
        var stamp = _usedPages.Prepare(space, transaction.Tag, _free, _pending);
        stamp = transaction.Note.IsEmpty ? stamp : (stamp ?? MetaStamp.Untagged) with { Note = transaction.Note };
        meta = meta with { HighWaterMark = space.HighWaterMark };
        if (space.HighWaterMark > _current.Meta.HighWaterMark)
        {
            _file.Reserve(meta, _options.GrowthBytes);
        }

        _pageWriter.Write(space, beginsSync: !isAtomic && !_options.NoSync, transaction.HasTime);
        _usedPages.Write(_file.File);
        try
        {
            if (isAtomic)
            {
                Sync();
            }

            _file.WriteMeta(meta, stamp);
            if (transaction.ForgetsPreviousState)
            {
                _file.WriteMeta(meta with { TxId = meta.TxId - 1 }, stamp);
            }

            Sync();
        }
        catch (Exception failure)
        {
            lock (_lock)
            {
                _failure = failure;
            }

            throw new DatabaseFailedException(Path, failure);
        }

        _metas = _metas.After(meta);
        _usedPages.Commit();
        _pending.AddCommitted(meta.TxId, space.Allocated, space.Freed);
        var source = new PageSource(_file.Map, Path, meta);
        lock (_lock)
        {
            _current = source;
        }
    }

    internal void EndWrite(WriteSpace space, bool isCommitted)
    {
        if (!isCommitted)
        {
            space.UndoAllocations();
        }

        space.Recycle();
        UpdateFreeCount();
        lock (_lock)
        {
            _isWriting = false;
        }
    }

    private void CloseMapsIfUnread()
    {
        if (_isClosed && !_isShrinking && _readers.Count == 0)
        {
            _file.CloseMaps();
        }
    }

    private MetaStamp? ReadStamp()
    {
        var page = new byte[PageSizeBytes];
        BadSector.Read(_file.File, (long)_metas.ActivePage * PageSizeBytes, page);
        return MetaStamp.TryRead(page);
    }

    private void FindFreePages()
    {
        if (!_knowsFreePages)
        {
            var walk = new PageWalk(_current, new WalkOptions { ReleasesPages = _options.ReleasesPages });
            walk.Continue(long.MaxValue);
            TakeFreePages(walk);
        }
    }

    private void SetFreePages(PageSet used)
    {
        (_free, _knowsFreePages) = (FreePages.Complement(used, (int)_current.Meta.HighWaterMark), true);
        UpdateFreeCount();
    }

    private void UpdateFreeCount()
    {
        Interlocked.Exchange(ref _freeRunPages, _free.LongestRun);
        Interlocked.Exchange(ref _freePages, _free.Count);
        Interlocked.Exchange(ref _pendingPages, _pending.Count);
    }

    private void Sync()
    {
        if (!_options.NoSync)
        {
            _file.File.SyncData();
        }
    }
}
