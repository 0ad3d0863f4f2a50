using System.Buffers;
using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Store.Checkpoints;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Opening;
using Netcd.Store.Ranges;
using Netcd.Store.Readers;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Store.Watch;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Mvcc;

/// <summary>
/// The multi-version key space on top of a <see cref="Backend"/>. Every write transaction creates one revision, reads
/// see the state at a revision, and compaction drops old revisions.
/// </summary>
/// <remarks>
/// Threads: one writer at a time (the applier) begins write transactions, compactions and replacements. Any thread may
/// read, hash and open history at any time, without a lock and without delaying the writer.
/// The background loop (<see cref="StoreWorker"/>) runs the slices of compaction, and commits.
/// </remarks>
public sealed class MvccStore : IWatchHistory
{
    // Hashes for peers and for the corruption check that are computed at once. Each reads the whole key bucket.
    private const int HashesRunningMax = 4;

    private readonly StoreOptions _options;
    private readonly Lessor? _lessor;
    private readonly SlowReaders _slowReaders;
    private readonly RangeSelectionPool _selections;
    private readonly CompactionQueue _compactions;
    private readonly WriteTransaction _transaction;
    private readonly IWorkLane _hashLane;
    private volatile StoreState _state;
    private bool _waitsForWatchers;

    private MvccStore(StoreState state, Lessor? lessor, StoreOptions options, BackendOptions backendOptions)
    {
        _state = state;
        _lessor = lessor;
        _options = options;
        _slowReaders = new SlowReaders(backendOptions.PinnedCommitsMax, backendOptions.CopiedOutBytesMax);
        _selections = new RangeSelectionPool(_slowReaders);
        _compactions = new CompactionQueue();
        _transaction = new WriteTransaction(_selections, lessor, Metrics);
        _hashLane = backendOptions.Runtime.NewLane("hash", HashesRunningMax, WorkLanes.BoundedByCallers);
    }

    /// <summary>Is notified of changes as they are made. Set this before the first write.</summary>
    public WatchHub? Watchers
    {
        set => _transaction.Watchers = value;
    }

    public StoreMetrics Metrics { get; } = new();

    /// <summary>Main revision of the last finished write transaction; 1 in an empty store. Thread safe.</summary>
    public long CurrentRevision => _state.CurrentRevision;

    /// <inheritdoc/>
    public long CompactRevision => _state.CompactRevision;

    long IWatchHistory.RemovedRevision => _state.RemovedRevision;

    /// <summary>The backend in use, which <see cref="Replace"/> changes.</summary>
    public Backend Backend => _state.Backend;

    /// <summary>The storage version, such as <c>3.6.0</c>; null below schema 3.6.</summary>
    public string? StorageVersion => OfBackend(MetaBucket.ReadStorageVersion);

    /// <summary>Number of keys live at the newest revision.</summary>
    public long KeyCount => _state.Index.LiveCount;

    /// <summary>No range gains more keys between two moments than this number grows. Thread safe.</summary>
    public long CreatedKeys => _state.Index.Created;

    /// <summary>Whether an accepted compaction is not finished yet.</summary>
    public bool IsCompacting => !_compactions.IsEmpty;

    /// <summary>Whether the newest hash would wait for a compaction. Ask only while none makes progress.</summary>
    public bool HashAwaitsCompaction => IsCompacting && !_state.Index.KeepsAny(CurrentRevision);

    /// <inheritdoc cref="CompactionJob.IsAtIndex"/>
    internal bool IsCompactingIndex => _compactions.First is { IsAtIndex: true };

    /// <inheritdoc cref="CompactionJob.IsDeleting"/>
    internal bool IsDeletingRecords => _compactions.First is { IsDeleting: true };

    /// <summary>The pause before the next slice of compaction.</summary>
    internal TimeSpan CompactionPause =>
        _waitsForWatchers
        || (_compactions.First is { IsWithinBatch: true }
            && _options.CompactionSlicePause > StoreOptions.ShortSlicePause)
            ? StoreOptions.ShortSlicePause
            : _options.CompactionSlicePause;

    /// <inheritdoc cref="WriteTransaction.BetweenChanges"/>
    internal Action? BetweenChanges
    {
        set => _transaction.BetweenChanges = value;
    }

    internal SlowReaders SlowReaders => _slowReaders;

    internal Lessor? Lessor => _lessor;

    internal StoreOptions Options => _options;

    /// <summary>For readers that walk through a store that nobody writes to.</summary>
    internal StoreState State => _state;

    /// <summary>
    /// Restores a store from its backend. The lessor must already have its leases
    /// (<see cref="LeaseBucket.RestoreInto"/>); keys are attached here. An unfinished compaction continues.
    /// </summary>
    /// <exception cref="CorruptionException">The backend is damaged.</exception>
    public static MvccStore Open(Backend backend, Lessor? lessor, StoreOptions options)
    {
        var loaded = options.Checkpoints is { } files ? new CheckpointLoader(backend, lessor, files).TryLoad() : null;
        var state = loaded ?? StoreRestorer.Restore(backend, lessor, options);
        var store = new MvccStore(state, lessor, options, backend.Options);
        store.ResumeCompaction(state);
        return store;
    }

    /// <summary>
    /// Replaces the contents with those of another backend, after a snapshot from the leader. Readers that began
    /// earlier finish with the old contents. Writer only; the lessor must already be restored. The caller does this, in
    /// order: retire the old backend (<see cref="Backend.Retire"/>), rename the snapshot over its file, open it,
    /// replace, dispose the old backend.
    /// </summary>
    /// <param name="backend">The new contents.</param>
    /// <param name="scanned">The scan that has opened the backend, if any.</param>
    public void Replace(Backend backend, ScannedDatabase? scanned = null)
    {
        // Abandoning waits for the current slice of compaction, which waits for the section.
        Invariant.Check(!_state.Backend.IsWriting, $"the store is replaced inside a write section");
        _compactions.Clear();
        var state = scanned?.Restore(backend, _lessor) ?? StoreRestorer.Restore(backend, _lessor, _options);

        // Readers must not see the new contents before the compact revision excludes the records that are gone.
        ResumeCompaction(state);
        _transaction.Watchers?.SkipTo(state.CurrentRevision);
        state.Index.Created = CreatedKeys + state.Index.LiveCount;
        _state = state;
    }

    /// <summary>
    /// Begins a write transaction, which holds the backend's write gate until it ends. Writer only. Returns the same
    /// object each time.
    /// </summary>
    public WriteTransaction BeginWrite()
    {
        _transaction.Begin(_state);
        return _transaction;
    }

    /// <summary>
    /// Reads a range. After <see cref="StoreStatus.Ok"/> the caller must release the selection. Does not allocate for a
    /// single key.
    /// </summary>
    public StoreStatus Range(in RangeQuery query, out RangeSelection? selection)
    {
        while (true)
        {
            var state = _state;
            try
            {
                var status = RangeReader.Read(state, _selections, query, out selection);
                if (status != StoreStatus.NotBrief)
                {
                    Metrics.Ranges.Increment();
                }

                return status;
            }
            catch (ObjectDisposedException) when (!ReferenceEquals(state, _state))
            {
                // The contents were replaced and closed before they could be pinned. Try again with the new ones.
            }
        }
    }

    /// <summary>Asks only the index, and may see a part of the transaction that is being applied.</summary>
    public bool IsLive(ReadOnlySpan<byte> key) => _state.Index.TryGet(key, long.MaxValue, out _);

    /// <inheritdoc cref="IsLive"/>
    public long CountLive(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) =>
        _state.Index.History.Tree.Count(new RequestedRange(key, end), out _);

    /// <inheritdoc cref="IsLive"/>
    public KeyCursor WalkLive(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) =>
        _state.Index.OpenCursor(key, end, long.MaxValue);

    /// <summary>
    /// Accepts a compaction, which then runs in the background. Writer only, inside the entry's write section.
    /// </summary>
    /// <param name="revision">Main revision. Records that only reads at older revisions could see are removed.</param>
    /// <param name="finished">
    /// Completes when this compaction and all earlier ones are finished and committed. It is also set if the revision
    /// is rejected as compacted, for callers that wait in that case, too.
    /// </param>
    public StoreStatus Compact(long revision, out Task finished)
    {
        var state = _state;
        if (revision <= state.CompactRevision)
        {
            finished = _compactions.WhenEmptyAsync();
            return StoreStatus.Compacted;
        }

        if (revision > state.CurrentRevision)
        {
            finished = Task.CompletedTask;
            return StoreStatus.FutureRevision;
        }

        var previous = state.CompactRevision;
        var previousDone = _compactions.IsEmpty;
        using (state.Backend.EnterWrite())
        {
            MetaBucket.WriteScheduledCompact(state.Backend, revision);

            // A hash that sees the new compact revision must also see the job. The job needs the section to remove
            // anything.
            finished = _compactions.Add(
                new CompactionJob(state, revision, previous, _options.CompactionHashEnabled && previousDone));
            state.CompactRevision = revision;
        }

        return StoreStatus.Ok;
    }

    /// <summary>Completes when all compactions accepted so far are finished and committed. Thread safe.</summary>
    public Task WhenCompactedAsync() => _compactions.WhenEmptyAsync();

    /// <summary>
    /// Runs one slice of the current compaction, once the synced watchers were notified of all changes up to its
    /// revision, because their events include previous values. After its last slice, returns the compaction. The caller
    /// then commits its backend and calls <see cref="TryFinishCompaction"/>.
    /// </summary>
    internal CompactionJob? CompactSlice()
    {
        if (_compactions.First is not { } job)
        {
            return null;
        }

        _waitsForWatchers = _transaction.Watchers is { } watchers && !watchers.HasTold(job.Revision);
        if (_waitsForWatchers)
        {
            return null;
        }

        var isDone = job.RunSlice(_options.CompactionSliceRecords, out var removed);
        Metrics.CompactedRevisions.Add(removed);
        return isDone ? job : null;
    }

    /// <summary>Ends a compaction whose last slice is committed; false if it was abandoned.</summary>
    internal bool TryFinishCompaction(CompactionJob job)
    {
        // A caller that waits for the compaction sees its effect on the size in use.
        job.Backend.ReleasePages();
        var isCurrent = _compactions.TryFinish(job);
        job.Finish();
        return isCurrent;
    }

    /// <summary>
    /// Returns the hash of the key space at a revision (0: the current one), as upstream defines it. If no key is left
    /// at that revision, the result is <see cref="StoreStatus.CompactionPending"/> until all compactions are finished.
    /// </summary>
    public StoreStatus HashKeyValues(long revision, out KeyValueHash hash, out long currentRevision)
    {
        (var status, hash, currentRevision) = HashKeyValues(revision);
        return status;
    }

    /// <summary>Does the same in the pool for blocking work, and waits for pending compactions if it must.</summary>
    public async Task<HashResult> HashKeyValuesAsync(long revision)
    {
        while (true)
        {
            var result = await _hashLane.RunAsync(() => HashKeyValues(revision));
            if (result.Status != StoreStatus.CompactionPending)
            {
                return result;
            }

            await _compactions.WhenEmptyAsync();
        }
    }

    /// <summary>
    /// Returns a complete backend file with the current state, for sending. If the quota is near and the pages that it
    /// keeps are needed, it is copied.
    /// </summary>
    /// <param name="mayEnd">Whether the image may fail if there is no room for a copy.</param>
    public DatabaseImage OpenImage(bool mayEnd) =>
        OfBackend(backend => backend.OpenImage(_slowReaders, mayEnd));

    /// <summary>Returns <see cref="Backend.Hash"/> of the backend in use.</summary>
    public uint HashBackend() => OfBackend(static backend => backend.Hash());

    /// <summary>Returns the hashes of the last compactions, oldest first; at most ten.</summary>
    public IReadOnlyList<KeyValueHash> CompactionHashes() => _compactions.Hashes(withAmbiguous: true);

    /// <summary>Those of them that members can compare: see <see cref="HashResult.IsAmbiguous"/>.</summary>
    public IReadOnlyList<KeyValueHash> ComparableHashes() => _compactions.Hashes(withAmbiguous: false);

    /// <inheritdoc/>
    public void ReadRevisions(Revision from, long toMain, IRevisionVisitor visitor)
    {
        while (true)
        {
            var state = _state;
            try
            {
                HistoryReader.Read(state, from, toMain, visitor);
                return;
            }
            catch (ObjectDisposedException) when (!ReferenceEquals(state, _state))
            {
                // The contents were replaced, as in Range. Nothing was visited yet.
            }
        }
    }

    /// <inheritdoc/>
    public bool TryReadAt(ReadOnlySpan<byte> key, long atRevision, IBufferWriter<byte> destination)
    {
        Metrics.Ranges.Increment();
        while (true)
        {
            var state = _state;
            try
            {
                return HistoryReader.TryReadAt(state, key, atRevision, destination);
            }
            catch (ObjectDisposedException) when (!ReferenceEquals(state, _state))
            {
                // The contents were replaced, as in Range. Nothing was written yet.
            }
            catch (CorruptionException damage)
            {
                // The event lacks its previous value, as in etcd after any error.
                if (Survives(damage))
                {
                    return false;
                }

                throw;
            }
        }
    }

    /// <inheritdoc/>
    public bool Survives(CorruptionException damage) => Backend.Options.Damage?.Report(damage) == true;

    private T OfBackend<T>(Func<Backend, T> ask)
    {
        while (true)
        {
            var state = _state;
            try
            {
                return ask(state.Backend);
            }
            catch (ObjectDisposedException) when (!ReferenceEquals(state, _state))
            {
                // The contents were replaced, as in Range.
            }
        }
    }

    private HashResult HashKeyValues(long revision)
    {
        while (true)
        {
            var state = _state;
            try
            {
                return HashKeyValues(state, revision);
            }
            catch (ObjectDisposedException) when (!ReferenceEquals(state, _state))
            {
                // The contents were replaced, as in Range.
            }
            catch (CorruptionException damage)
            {
                Survives(damage);
                throw;
            }
        }
    }

    // The result must not depend on an unfinished compaction. When no key is left, upstream counts every old record
    // that still exists, so members that have progressed differently would appear to differ.
    private HashResult HashKeyValues(StoreState state, long revision)
    {
        var currentRevision = state.CurrentRevision;
        if (_compactions.TryGetHash(revision, out var stored))
        {
            return new HashResult(StoreStatus.Ok, stored, currentRevision);
        }

        HashSet<Revision> skipped = [];
        BackendView view;
        long compactRevision;
        bool isAmbiguous;
        lock (state.CompactionGate)
        {
            compactRevision = state.CompactRevision;
            currentRevision = state.CurrentRevision;
            if (revision > 0 && revision < compactRevision)
            {
                return new HashResult(StoreStatus.Compacted, default, currentRevision);
            }

            if (revision > currentRevision)
            {
                return new HashResult(StoreStatus.FutureRevision, default, currentRevision);
            }

            var isNewest = revision == 0;
            revision = isNewest ? currentRevision : revision;
            var hasKeys = state.Index.KeepsAny(revision);
            if (!hasKeys && !_compactions.IsEmpty)
            {
                return new HashResult(StoreStatus.CompactionPending, default, currentRevision);
            }

            isAmbiguous = isNewest && compactRevision > 0 && !hasKeys;
            view = state.Backend.AcquireView();
            CollectSkipped(state, view, revision, compactRevision, hasKeys, skipped);
        }

        try
        {
            var hasher = new StoreHasher(compactRevision, revision, skipped);
            hasher.Add(view);
            return new HashResult(StoreStatus.Ok, hasher.Result, currentRevision) { IsAmbiguous = isAmbiguous };
        }
        finally
        {
            view.Release();
        }
    }

    // Collects records at or below the compact revision that are missing in upstream's keep set, and those that
    // compaction has taken from the index but not yet from the file. With an empty keep set, no existing record is
    // skipped.
    private static void CollectSkipped(
        StoreState state, BackendView view, long revision, long compactRevision, bool hasKeys,
        HashSet<Revision> skipped)
    {
        if (hasKeys)
        {
            state.Index.CollectNotKept(revision, compactRevision, skipped);
        }

        state.Dead.CopyTo(skipped);
        foreach (var removed in view.Frozen?.Deletes ?? [])
        {
            skipped.Add(removed.Revision);
        }

        foreach (var removed in view.Active.Deletes)
        {
            skipped.Add(removed.Revision);
        }
    }

    private void ResumeCompaction(StoreState state)
    {
        var (revision, previous) = (state.RemovedRevision, state.CompactRevision);
        if (revision > previous)
        {
            state.CompactRevision = revision;
            if (state.Index.HasGap)
            {
                StrayTombstones.Delete(state.Backend, revision);
            }

            _ = _compactions.Add(new CompactionJob(state, revision, previous, keepsHash: false) { IsResumed = true });
        }
    }
}
