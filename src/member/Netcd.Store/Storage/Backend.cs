using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt.Writing;
using Netcd.Disk;
using Netcd.Scheduling;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Readers;
using Netcd.Store.Schema;
using Netcd.Store.Space;

namespace Netcd.Store.Storage;

/// <summary>
/// The database file <c>member/snap/db</c> with a write buffer in front of it. Changes go to memory. A background loop
/// freezes the buffer between two log entries and commits it, together with the consistent index, as one bbolt
/// transaction, while the next buffer fills. Reads see the active buffer, the frozen buffer and the committed pages as
/// one.
/// </summary>
/// <remarks>
/// Threads: changes need a <see cref="WriteSection"/>, which any thread may have, but only one at a time. Any thread
/// may use views, sizes and <see cref="Get"/> at any time. Durability comes from the log: until a commit includes a
/// change, a crash loses it, and replay from the consistent index restores it. Lock order: the store's compaction gate
/// or the step lock of a job, commit gate, write gate, an overlay's lock.
/// </remarks>
public sealed partial class Backend : IDisposable
{
    private readonly BackendOptions _options;
    private readonly SegmentPool _pool;
    private readonly Action<Exception> _onFatal;

    // Held while changes are made and while the active buffer is frozen.
    private readonly Lock _writeGate = new();

    // The view that readers pin. Written under the commit gate.
    private BackendView _view;

    // The buffer being filled. Written under the write gate, and equal to _view.Active except during a freeze.
    private WriteBuffer _active;

    // Number of nested sections of the thread that holds the write gate.
    private int _sectionDepth;

    private ulong _consistentIndex;
    private ulong _term;
    private Exception? _failure;

    private Backend(IDisk disk, string path, BackendOptions options, Action<Exception> onFatal, bool defersWalk)
    {
        _disk = disk;
        _path = path;
        _options = options;
        _onFatal = onFatal;
        _pool = new SegmentPool(2 * options.DirtyBytesMax);
        _defragmentLane = options.Runtime.NewLane("defragment", runningMax: 1, WorkLanes.BoundedByCallers);
        _freeingLane = options.Runtime.NewLane("free replaced file", runningMax: 1, WorkLanes.BoundedByCallers);
        Budget = new PageBudget(this);
        ScratchFiles = new ScratchFiles(disk, DirectoryOf(path));
        if (!disk.FileExists(path))
        {
            CreateFile();
        }

        _database = OpenDatabase(path, defersWalk);
        _active = new WriteBuffer(_pool);
        try
        {
            var pages = new BackendPages(_database, seal: null);
            _view = new BackendView(pages, frozen: null, _active, sequence: 0);
            _consistentIndex = MetaBucket.ReadConsistentIndex(pages).Value;
            _term = MetaBucket.ReadTerm(pages).Value;
            pages.ReleaseReference();
        }
        catch
        {
            // The start goes on in quarantine, and needs the lock.
            _database.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Called by any writer, outside of all locks, when the active buffer is full enough to be committed.
    /// </summary>
    public Action? OnCommitWanted { get; set; }

    public BackendOptions Options => _options;

    /// <summary>Index of the last entry whose effects are in the backend, whether or not they are committed.</summary>
    public LogIndex ConsistentIndex => new(Volatile.Read(ref _consistentIndex));

    /// <summary>Index of the last entry whose effects are in the file.</summary>
    public LogIndex CommittedIndex
    {
        get
        {
            var view = AcquireView();
            try
            {
                return MetaBucket.ReadConsistentIndex(view.Pages);
            }
            finally
            {
                view.Release();
            }
        }
    }

    /// <summary>The term of the entry at <see cref="ConsistentIndex"/>.</summary>
    public Term ConsistentTerm => new(Volatile.Read(ref _term));

    /// <summary>Size in bytes of the changes that the next commit writes.</summary>
    public long DirtyBytes => Volatile.Read(ref _active).DirtyBytes;

    /// <summary>Number of compacted records that the next commit deletes.</summary>
    internal int DirtyDeletes => Volatile.Read(ref _active).DeleteCount;

    /// <summary>The pages that those deletions rewrite.</summary>
    internal RewriteCost DirtyRewrites => Volatile.Read(ref _active).Rewrites;

    /// <summary>Size in bytes of the new records that the next commit writes.</summary>
    internal long DirtyRecordBytes => Volatile.Read(ref _active).Revisions.SizeBytes;

    internal PageBudget Budget { get; }

    /// <summary>Tells the budget for background work whether the NOSPACE alarm is raised. Thread safe.</summary>
    public void NoteSpaceAlarm(bool isRaised) => Budget.IsAlarmRaised = isRaised;

    internal ScratchFiles ScratchFiles { get; }

    /// <summary>Whether the calling thread is inside a <see cref="WriteSection"/>.</summary>
    internal bool IsWriting => _writeGate.IsHeldByCurrentThread;

    /// <summary>
    /// Opens or creates the file with all ten buckets. Deletes files of an interrupted defragmentation
    /// (<c>db.tmp.*</c>) next to it.
    /// </summary>
    /// <param name="disk">The disk with the file.</param>
    /// <param name="path">Absolute path of the file, whose directory must exist.</param>
    /// <param name="options">Settings for commits, and limits.</param>
    /// <param name="onFatal">Called once if a commit fails. The member must stop: the state on disk is unknown.</param>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static Backend Open(IDisk disk, string path, BackendOptions options, Action<Exception> onFatal)
    {
        DeleteLeftovers(disk, path);
        return new Backend(disk, path, options, onFatal, defersWalk: false);
    }

    /// <summary>
    /// Does the same for a caller that opens the store next. That reads the file, and finds its free pages. The files
    /// stay until <see cref="DeleteLeftovers()"/>: if the database turns out to be damaged, one may be a whole copy.
    /// </summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static Backend OpenAsFound(IDisk disk, string path, BackendOptions options, Action<Exception> onFatal) =>
        new(disk, path, options, onFatal, defersWalk: true);

    /// <summary>Deletes the temporary files of an earlier process. Call it before this backend makes its own.</summary>
    public void DeleteLeftovers() => DeleteLeftovers(_disk, _path);

    /// <summary>
    /// Acquires the right to make changes. Waits for another holder, and for the disk if memory is full. Dispose the
    /// section to release it.
    /// </summary>
    /// <exception cref="BackendFailedException">An earlier commit failed.</exception>
    public WriteSection EnterWrite()
    {
        if (!_writeGate.IsHeldByCurrentThread)
        {
            ThrowIfFailed();
            if (_active.DirtyBytes >= _options.DirtyBytesLimit)
            {
                Commit();
            }
        }

        _writeGate.Enter();
        _sectionDepth++;
        return new WriteSection(this);
    }

    /// <summary>Does the same, but returns false instead of waiting.</summary>
    /// <exception cref="BackendFailedException">An earlier commit failed.</exception>
    public bool TryEnterWrite(out WriteSection section)
    {
        ThrowIfFailed();
        if (DirtyBytes >= _options.DirtyBytesLimit || !_writeGate.TryEnter())
        {
            section = default;
            return false;
        }

        _sectionDepth++;
        section = new WriteSection(this);
        return true;
    }

    /// <summary>
    /// Notes that the current section contains all effects of entry <paramref name="index"/>, if it has any. The index
    /// is committed together with them.
    /// </summary>
    public void SetConsistent(LogIndex index, Term term)
    {
        CheckSection();
        Invariant.Check(index.Value >= _consistentIndex, $"consistent index {_consistentIndex} goes back to {index}");
        _active.SetConsistent(index, term);
        Volatile.Write(ref _term, term.Value);
        Volatile.Write(ref _consistentIndex, index.Value);
    }

    /// <summary>Writes <c>meta/confState</c> with the next commit.</summary>
    public void SetConfState(ConfState state)
    {
        CheckSection();
        _active.ConfState = state;
    }

    /// <summary>Sets a key in a bucket other than <c>key</c>. The backend keeps the value's array.</summary>
    public void Put(BucketId bucket, ReadOnlySpan<byte> key, byte[] value)
    {
        CheckSection();
        _active.Set(bucket, key, value);
    }

    /// <summary>Deletes a key in a bucket other than <c>key</c>; it need not exist.</summary>
    public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
    {
        CheckSection();
        _active.Set(bucket, key, null);
    }

    /// <summary>
    /// Reserves the record of the next revision. The caller fills the bytes and calls <see cref="CompleteRevision"/>.
    /// Revisions must ascend.
    /// </summary>
    public Span<byte> AppendRevision(Revision revision, bool tombstone, int length)
    {
        CheckSection();
        return _active.Revisions.Append(revision, tombstone, length);
    }

    /// <summary>Makes the record of the last <see cref="AppendRevision"/> visible, and returns its checksum.</summary>
    public uint CompleteRevision()
    {
        var revisions = _active.Revisions;
        var stored = revisions.ValueAt(revisions.Count);
        var checksum = Crc32C.Update(0, stored);
        var revision = revisions.RevisionAt(revisions.Count, out var isTombstone);
        var digest = RecordDigest.Of(revision, isTombstone, checksum, stored);
        _active.Digest += digest;
        Appended += digest;
        revisions.Complete();
        return checksum;
    }

    /// <summary>Deletes compacted records with the next commit. Until then, views still contain them.</summary>
    /// <param name="ascending">The records.</param>
    /// <param name="cost">The pages that this rewrites, which count against the budget.</param>
    /// <param name="mustExist">Whether a record that the commit does not find is damage.</param>
    public void DeleteRevisions(
        ReadOnlySpan<RemovedRevision> ascending, RewriteCost cost = default, bool mustExist = false)
    {
        CheckSection();
        _active.MayMissDeletes |= !mustExist;
        _active.Rewrites = _active.Rewrites.Plus(cost);
        _active.Delete(ascending);
    }

    /// <summary>
    /// Pins the current state for reading. The caller must release it; see <see cref="BackendView"/> for its content.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The backend is closed.</exception>
    public BackendView AcquireView()
    {
        while (true)
        {
            var view = Volatile.Read(ref _view);
            if (view.TryAddReference())
            {
                return view;
            }

            ObjectDisposedException.ThrowIf(_closed && ReferenceEquals(view, Volatile.Read(ref _view)), this);
        }
    }

    /// <summary>Returns the latest value of a key in a bucket other than <c>key</c>; null if there is none.</summary>
    public byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key)
    {
        var view = AcquireView();
        try
        {
            if (view.Active.OverlayOf(bucket) is { } active && active.TryGet(key, out var value))
            {
                return value;
            }

            if (view.Frozen?.OverlayOf(bucket) is { } frozen && frozen.TryGet(key, out value))
            {
                return value;
            }

            return view.Pages.Get(bucket, key);
        }
        finally
        {
            view.Release();
        }
    }

    /// <summary>Returns all latest records of a bucket other than <c>key</c>, in ascending key order.</summary>
    public IReadOnlyList<KeyValuePair<byte[], byte[]>> Scan(BucketId bucket)
    {
        Invariant.Check(bucket != BucketId.Key, $"bucket key is read by revision");
        var view = AcquireView();
        try
        {
            var records = new SortedDictionary<byte[], byte[]>(KeyComparer.Instance);
            view.Pages.CopyTo(bucket, records);
            Overlay(records, view.Frozen?.OverlayOf(bucket));
            Overlay(records, view.Active.OverlayOf(bucket));
            return [.. records];
        }
        finally
        {
            view.Release();
        }
    }

    internal void LeaveWrite()
    {
        Invariant.Check(_writeGate.IsHeldByCurrentThread && _sectionDepth > 0);
        var outermost = --_sectionDepth == 0;
        var full = outermost && (_active.DirtyBytes >= _options.DirtyBytesMax
            || _active.Revisions.Count >= _options.DirtyRevisionsMax);
        _writeGate.Exit();
        if (full)
        {
            OnCommitWanted?.Invoke();
        }
    }

    private static void Overlay(SortedDictionary<byte[], byte[]> records, BucketOverlay? overlay)
    {
        foreach (var (key, value) in overlay?.Sorted() ?? [])
        {
            if (value is null)
            {
                records.Remove(key);
            }
            else
            {
                records[key] = value;
            }
        }
    }

    private void CheckSection() =>
        Invariant.Check(_writeGate.IsHeldByCurrentThread, $"the backend is changed outside a write section");

    private void ThrowIfFailed()
    {
        if (Volatile.Read(ref _failure) is { } failure)
        {
            throw new BackendFailedException(_path, failure);
        }
    }
}
