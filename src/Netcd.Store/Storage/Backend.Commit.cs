using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Store.Readers;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>The part that commits: freezing, transactions, sizes, images, defragmentation, closing.</summary>
public sealed partial class Backend
{
    /// <summary>Prefix of the names of files from an unfinished defragmentation.</summary>
    internal const string TemporaryPrefix = "db.tmp";

    private readonly IDisk _disk;
    private readonly string _path;

    // Held for a commit, the start of an image, or the swap of a defragmentation. Never acquired inside the write
    // gate.
    private readonly Lock _commitGate = new();

    // Written under the commit gate.
    private BboltDatabase _database;
    private long _commits;

    private volatile bool _retired;
    private volatile bool _closed;

    /// <summary>Logical size of the file in bytes (high-water mark), as of the last commit.</summary>
    public long SizeBytes => Volatile.Read(ref _view).Pages.SizeBytes;

    /// <summary>Bytes of that size that contain data, as of the last commit: all except the free pages.</summary>
    public long SizeInUseBytes => Volatile.Read(ref _view).Pages.SizeInUseBytes;

    /// <summary>Bytes of that size that cannot be reused only because of readers, as of the last commit.</summary>
    internal long HeldBytes => Volatile.Read(ref _database).HeldBytes;

    /// <summary>Number of readers that currently hold pages of the file.</summary>
    public int OpenReadTransactions => Volatile.Read(ref _database).OpenReadTransactions;

    /// <summary>Number of backend commits since opening.</summary>
    public long Commits => Volatile.Read(ref _commits);

    /// <summary>
    /// Freezes the active buffer and commits it; returns when it is on disk. Does nothing if nothing has changed, or if
    /// the backend is retired. Waits for a commit in progress. Must not be called inside a <see cref="WriteSection"/>.
    /// </summary>
    /// <exception cref="BackendFailedException">This or an earlier commit failed; the member has been told to
    /// stop.</exception>
    public void Commit() => Commit(pause: null);

    /// <summary>Commits in the background, where it matters more not to delay requests than to finish soon.</summary>
    /// <param name="pause">Called between batches of deletions, to leave the processor to other threads.</param>
    internal void Commit(Action? pause)
    {
        Invariant.Check(!_writeGate.IsHeldByCurrentThread, $"commit inside a write section");
        lock (_commitGate)
        {
            if (!_retired)
            {
                CommitHeld(pause);
            }
        }
    }

    /// <summary>
    /// Commits a last time. Afterwards nothing uses the file or its name, so another file (a snapshot from the leader)
    /// can replace it. A defragmentation in progress fails, and has deleted its file when this returns. Reads continue
    /// until <see cref="Dispose"/>.
    /// </summary>
    public void Retire()
    {
        Invariant.Check(!_writeGate.IsHeldByCurrentThread, $"retired inside a write section");
        lock (_commitGate)
        {
            if (!_retired)
            {
                CommitHeld();
                _retired = true;
            }
        }

        AwaitDefragment();
    }

    /// <summary>
    /// Commits, then pins the result for sending. The stream is a complete backend file that can be opened anywhere.
    /// For a retired backend it has the last state.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The backend is closed.</exception>
    public DatabaseImage OpenImage() => OpenImage(readers: null, mayEnd: false);

    /// <inheritdoc cref="OpenImage()"/>
    internal DatabaseImage OpenImage(SlowReaders? readers, bool mayEnd)
    {
        Invariant.Check(!_writeGate.IsHeldByCurrentThread, $"image inside a write section");
        return new DatabaseImage(CommitAndAcquire(), readers, mayEnd);
    }

    /// <summary>Bytes that cannot be reused because of the readers of one state.</summary>
    internal long HeldBytesOf(BackendView view)
    {
        lock (_commitGate)
        {
            return view.IsOfReplacedFile ? view.Pages.SizeBytes : _database.HeldBytesOf(view.Pages.Transaction);
        }
    }

    /// <summary>
    /// CRC-32C over all buckets, except for keys that differ between equal members (Maintenance.Hash).
    /// </summary>
    public uint Hash()
    {
        var view = CommitAndAcquire();
        try
        {
            return view.Pages.Hash();
        }
        finally
        {
            view.Release();
        }
    }

    /// <summary>
    /// Commits the remaining changes and closes the file once the last view is released. Does not throw again for a
    /// commit that has already failed.
    /// </summary>
    public void Dispose()
    {
        try
        {
            Close();
        }
        finally
        {
            AwaitDefragment();
            Replaced?.Dispose();
        }
    }

    /// <summary>
    /// Prevents any further commit, because an entry may have been applied only in part, and half of its effects must
    /// not reach the disk. The member must stop. May be called inside a write section.
    /// </summary>
    public void Poison(Exception problem) => Interlocked.CompareExchange(ref _failure, problem, null);

    /// <summary>Closes without a last commit, like a killed process. For tests.</summary>
    internal void Abandon()
    {
        lock (_commitGate)
        {
            _failure ??= new ObjectDisposedException(nameof(Backend));
        }

        Dispose();
    }

    /// <summary>
    /// Deletes a temporary file, unless it is gone. A retired backend may open a scratch file while its successor
    /// deletes leftovers.
    /// </summary>
    internal static void DeleteTemporary(IDisk disk, string path)
    {
        try
        {
            disk.DeleteFile(path);
        }
        catch (IOException) when (!disk.FileExists(path))
        {
            // The other one was faster.
        }
    }

    private void Close()
    {
        lock (_commitGate)
        {
            if (_closed)
            {
                return;
            }

            try
            {
                if (Volatile.Read(ref _failure) is null && !_retired)
                {
                    CommitHeld();
                }
            }
            finally
            {
                _retired = true;
                _closed = true;
                _view.Release();
                _database.Dispose();
            }
        }
    }

    private BackendView CommitAndAcquire()
    {
        lock (_commitGate)
        {
            if (!_retired)
            {
                CommitHeld();
            }

            return AcquireView();
        }
    }

    private static void DeleteLeftovers(IDisk disk, string path)
    {
        var directory = DirectoryOf(path);
        foreach (var name in disk.List(directory))
        {
            if (name.StartsWith(TemporaryPrefix, StringComparison.Ordinal))
            {
                DeleteTemporary(disk, directory + "/" + name);
            }
        }
    }

    private static string DirectoryOf(string path) => path[..path.LastIndexOf('/')];

    // Create it under another name first: a power failure during the first writes must not leave half a database
    // behind.
    private void CreateFile()
    {
        var temporary = TemporaryPath();
        OpenDatabase(temporary).Dispose();
        _disk.Rename(temporary, _path);
        _disk.SyncDirectory(DirectoryOf(_path));
    }

    private BboltDatabase OpenDatabase(string path)
    {
        var options = new BboltOptions
        {
            NoSync = _options.NoSync,
            LocksMemory = _options.LocksMemory,
            CommitPhases = _options.CommitPhases,
        };
        if (_options.ReservedBytes > 0)
        {
            options = options with { ReserveBytes = _options.ReservedBytes };
        }

        var database = BboltDatabase.Open(_disk, path, options);
        try
        {
            EnsureBuckets(database);
            return database;
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    // Writes only if a bucket is missing, so that opening a healthy file changes nothing.
    private static void EnsureBuckets(BboltDatabase database)
    {
        var missing = false;
        using (var reader = database.BeginRead())
        {
            for (var id = 0; id < Buckets.Count; id++)
            {
                missing |= !reader.TryGetBucket(Buckets.NameOf((BucketId)id), out _);
            }
        }

        if (!missing)
        {
            return;
        }

        using var transaction = database.BeginWrite();
        for (var id = 0; id < Buckets.Count; id++)
        {
            transaction.CreateBucket(Buckets.NameOf((BucketId)id));
        }

        transaction.Commit();
    }

    private void CommitHeld(Action? pause = null)
    {
        ThrowIfFailed();
        ObjectDisposedException.ThrowIf(_retired, this);
        var frozen = Freeze();
        if (frozen is null)
        {
            return;
        }

        try
        {
            BackendCommit.Write(_database, frozen, pause);
            _defragmentChanges?.Record(frozen);
            _commits++;
            ReplaceView(new BackendPages(_database), frozen: null);
        }
        catch (Exception problem)
        {
            Fail(problem);
            throw new BackendFailedException(_path, problem);
        }

        frozen.ReleaseReference();
    }

    // Runs between two entries: the write gate is free, so the buffer contains only complete entries.
    private WriteBuffer? Freeze()
    {
        lock (_writeGate)
        {
            ThrowIfFailed();
            if (_active.IsEmpty)
            {
                return null;
            }

            var frozen = _active;
            Volatile.Write(ref _active, new WriteBuffer(_pool));
            ReplaceView(_view.Pages.AddReference(), frozen);
            return frozen;
        }
    }

    // Takes over the caller's reference to the pages.
    private void ReplaceView(BackendPages pages, WriteBuffer? frozen)
    {
        var old = _view;
        Volatile.Write(ref _view, new BackendView(pages, frozen, _active, _commits));
        pages.ReleaseReference();
        old.Release();
    }

    private void Fail(Exception problem)
    {
        if (Interlocked.CompareExchange(ref _failure, problem, null) is null)
        {
            _onFatal(problem);
        }
    }
}
