using System.Numerics;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Store.Checksums;
using Netcd.Store.Readers;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>The part that commits: freezing, transactions, sizes, images, closing.</summary>
/// <remarks>
/// The background loop commits in steps: it freezes the buffer, writes it, and replaces the view. It holds no lock
/// between them. Anybody else who needs the file first finishes that commit, so nobody waits for the loop.
/// The buffer is frozen between two entries, and committed with the index of the last one. The log has the rest.
/// </remarks>
public sealed partial class Backend
{
    /// <summary>Prefix of the names of files from an unfinished defragmentation.</summary>
    internal const string TemporaryPrefix = "db.tmp";

    // A thread that wakes up behind a running one may wait for the scheduler's next tick, often 4 ms. So a commit with
    // many deletions runs for fractions of a millisecond, and pauses in between.
    private static readonly TimeSpan DeletionPause = TimeSpan.FromMilliseconds(1);

    private readonly IDisk _disk;
    private readonly string _path;

    // Held for a step of a commit, the start of an image, or the swap of a defragmentation. Never acquired inside the
    // write gate.
    private readonly Lock _commitGate = new();

    // Written under the commit gate.
    private BboltDatabase _database;
    private long _commits;

    // The commit whose buffer is frozen. Guarded by the commit gate.
    private BackendCommit? _pending;

    // Whether somebody waits for the background loop's commit. Only a hint for its pace.
    private volatile bool _isCommitAwaited;

    private volatile bool _retired;
    private volatile bool _closed;

    /// <summary>Whether it is closed, or another file is taking its place.</summary>
    public bool IsRetired => _retired;

    /// <summary>Logical size of the file in bytes (high-water mark), as of the last commit.</summary>
    public long SizeBytes => Volatile.Read(ref _view).Pages.SizeBytes;

    /// <summary>Bytes of that size that contain data, as of the last commit: all except the free pages.</summary>
    public long SizeInUseBytes => Volatile.Read(ref _view).Pages.SizeInUseBytes;

    /// <summary>
    /// The size, and the part of it that a defragmentation would copy. Unlike <see cref="SizeInUseBytes"/>, that leaves
    /// out the pages which the last commit has freed, so an idle member sees the effect of a compaction.
    /// </summary>
    public (long SizeBytes, long LiveBytes) Space =>
        Volatile.Read(ref _view).Pages is var pages ? (pages.SizeBytes, pages.LiveBytes) : default;

    /// <summary>Bytes of that size that cannot be reused only because of readers, as of the last commit.</summary>
    internal long HeldBytes => Volatile.Read(ref _database).HeldBytes;

    /// <summary>Bytes that a commit can reuse, and those in the longest run of them.</summary>
    internal (long Bytes, long RunBytes) FreeSpace =>
        Volatile.Read(ref _database) is var database ? (database.FreeBytes, database.FreeRunBytes) : default;

    /// <summary>Number of readers that currently hold pages of the file.</summary>
    public int OpenReadTransactions => Volatile.Read(ref _database).OpenReadTransactions;

    /// <summary>Number of backend commits since opening.</summary>
    public long Commits => Volatile.Read(ref _commits);

    internal static int NewDatabasePageBytes =>
        1 << BitOperations.Log2((uint)Knob.Of(BboltOptions.UsualPageSizeBytes, BboltLimits.PageSizeBytesMin));

    /// <summary>
    /// Freezes the active buffer and commits it; returns when it is on disk. Does nothing if nothing has changed, or if
    /// the backend is retired. Finishes a pending commit first. Must not be called inside a write section.
    /// </summary>
    /// <exception cref="BackendFailedException">This or an earlier commit failed; the member has been told to
    /// stop.</exception>
    public void Commit()
    {
        Invariant.Check(!_writeGate.IsHeldByCurrentThread, $"commit inside a write section");
        Hurry();
        lock (_commitGate)
        {
            if (!_retired)
            {
                CommitHeld();
            }
        }
    }

    /// <summary>Lets the background loop's current commit go on at full speed. Thread safe.</summary>
    internal void Hurry() => _isCommitAwaited = true;

    /// <summary>
    /// The first step of a commit: freezes the active buffer. Returns null if all changes are committed already, or if
    /// the backend is retired. Otherwise <see cref="ContinueCommit"/> does the other steps.
    /// </summary>
    internal BackendCommit? BeginCommit()
    {
        Invariant.Check(!_writeGate.IsHeldByCurrentThread, $"commit inside a write section");
        lock (_commitGate)
        {
            FinishPending();
            _isCommitAwaited = false;
            if (!_retired)
            {
                Freeze();
            }

            return _pending;
        }
    }

    /// <summary>Does the next step of a commit. It has ended when it is on disk, whoever has finished it.</summary>
    /// <exception cref="BackendFailedException">This or an earlier commit failed.</exception>
    internal NextStep ContinueCommit(BackendCommit commit)
    {
        lock (_commitGate)
        {
            ThrowIfFailed();
            return _pending == commit ? Advance(commit, HasTime) : NextStep.Ended;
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
        Hurry();
        lock (_commitGate)
        {
            if (!_retired)
            {
                CommitHeld();
                _retired = true;
            }
        }

        EndDefragmentation();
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
        return new DatabaseImage(CommitAndAcquire(), readers, mayEnd, _options);
    }

    /// <summary>
    /// Frees the pages that no reader keeps any more, as the next commit would. That brings <see cref="HeldBytes"/>,
    /// <see cref="FreeSpace"/> and <see cref="SizeInUseBytes"/> up to date. Writes nothing.
    /// </summary>
    internal void ReleasePages()
    {
        lock (_commitGate)
        {
            if (!_retired && _pending is null)
            {
                ThrowIfFailed();
                _database.BeginWrite().Dispose();
                _view.Pages.SizeInUseBytes = _database.SizeInUseBytes;
            }
        }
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
            EndDefragmentation();
            Replaced?.Dispose();
        }
    }

    /// <summary>
    /// Prevents any further commit, because an entry may have been applied only in part, and half of its effects must
    /// not reach the disk. The member must stop. May be called inside a write section.
    /// </summary>
    public void Poison(Exception problem) => Interlocked.CompareExchange(ref _failure, problem, null);

    /// <summary>Closes without a last commit, like a killed process.</summary>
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
                _pending?.Dispose();
                _pending = null;
                _view.Release();
                _database.Dispose();
            }
        }
    }

    private BackendView CommitAndAcquire()
    {
        Hurry();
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

    private static string DirectoryOf(string path) => path[..path.LastIndexOfAny(['/', Path.DirectorySeparatorChar])];

    // Create it under another name first: a power failure during the first writes must not leave half a database
    // behind.
    private void CreateFile()
    {
        var temporary = TemporaryPath();
        OpenDatabase(temporary).Dispose();
        _disk.Rename(temporary, _path);
        _disk.SyncDirectory(DirectoryOf(_path));
    }

    internal BboltDatabase OpenDatabase(string path, bool defersWalk = false)
    {
        var options = new BboltOptions
        {
            GrowthBytes = Knob.Of(BboltOptions.UsualGrowthBytes, least: 4096, name: "DatabaseGrowthBytes"),
            PageSizeBytes = NewDatabasePageBytes,
            DefersFreePages = defersWalk,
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

        // A sealed file has had them all. The commit would erase the proof.
        if (Seal.Read(database) is not null)
        {
            throw new CorruptionException("backend", "a bucket is missing");
        }

        using var transaction = database.BeginWrite();
        for (var id = 0; id < Buckets.Count; id++)
        {
            transaction.CreateBucket(Buckets.NameOf((BucketId)id));
        }

        transaction.Commit();
    }

    private void CommitHeld()
    {
        ThrowIfFailed();
        ObjectDisposedException.ThrowIf(_retired, this);
        FinishPending();
        Freeze();
        FinishPending();
    }

    private void FinishPending()
    {
        while (_pending is { } commit)
        {
            ThrowIfFailed();
            Advance(commit, hasTime: null);
        }
    }

    private bool HasTime() => DiskPolicy.CommitHasTime(_isCommitAwaited, DirtyBytes, _options.DirtyBytesMax);

    private NextStep Advance(BackendCommit commit, Func<bool>? hasTime)
    {
        Invariant.Check(_commitGate.IsHeldByCurrentThread && _view.Frozen == commit.Buffer);
        try
        {
            if (!commit.IsWritten)
            {
                commit.WritePiece(hasTime);
                return commit.IsWritten ? NextStep.Again : NextStep.Pause(DeletionPause);
            }

            _defragmentChanges?.Record(commit.Buffer);
            _commits++;
            Interlocked.Add(ref _recordCost, CostOf(commit.Buffer.Revisions.SizeBytes, commit.Buffer.Revisions.Count));
            _seal = _seal is null ? null : commit.Seal with { IsConfirmed = _seal.IsConfirmed };
            ReplaceView(new BackendPages(_database, _seal), frozen: null);
        }
        catch (Exception problem)
        {
            commit.Dispose();
            Fail(problem);
            throw new BackendFailedException(_path, problem);
        }

        _pending = null;
        commit.Buffer.ReleaseReference();
        return NextStep.Ended;
    }

    // Runs between two entries: the write gate is free, so the buffer contains only complete entries.
    private void Freeze()
    {
        Invariant.Check(_commitGate.IsHeldByCurrentThread && _pending is null);
        lock (_writeGate)
        {
            ThrowIfFailed();
            Invariant.Check(_sectionDepth == 0);
            if (!_active.IsEmpty || _isStampNew)
            {
                _pending = new BackendCommit(_database, _active, _tag, _seal);
                _isStampNew = false;
                Volatile.Write(ref _active, new WriteBuffer(_pool));
                ReplaceView(_view.Pages.AddReference(), _pending.Buffer);
            }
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
