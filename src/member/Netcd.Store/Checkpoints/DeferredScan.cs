using Netcd.Base;
using Netcd.Bbolt.Walking;
using Netcd.Disk.Background;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Opening;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// The scan that a start from a checkpoint has skipped, in steps. It finds the same damage, and compares one state of
/// the file with the free pages and with the live keys of the index and their leases.
/// </summary>
internal sealed class DeferredScan : IEntryVisitor, IDisposable
{
    private readonly StoreState _state;
    private readonly Lessor? _lessor;
    private readonly BackendView _view;
    private readonly PageWalk _walk;

    // Checksums of the keys that have a put, but are not live in the index. Each needs a later tombstone.
    private readonly HashSet<uint> _awaitTombstone = [];
    private Revision _previous = new(1, -1);

    // That of the file's state; 0 before the first step.
    private long _revision;
    private long _liveKeys;

    /// <exception cref="ObjectDisposedException">The backend is retired.</exception>
    public DeferredScan(StoreState state, Lessor? lessor)
    {
        (_state, _lessor) = (state, lessor);
        (_view, _walk) = state.Backend.BeginAudit(new WalkOptions
        {
            Bucket = Buckets.NameOf(BucketId.Key).ToArray(),
            Visitor = this,
            ReadAheadBytes = DiskPolicy.DeferredScanStepBytes,
            ExtraBytesMax = 4L * DiskPolicy.DeferredScanStepBytes,
        });
    }

    public long ReadBytes => _walk.ReadBytes;

    /// <summary>Whether a defragmentation or a snapshot has replaced the file that it reads.</summary>
    public bool IsOutdated => _view.IsOfReplacedFile || _state.Backend.IsRetired;

    /// <summary>False after a later compaction, because the index no longer knows the keys of this state.</summary>
    public bool ComparesKeys => _state.CompactRevision <= _revision;

    /// <summary>Whether the pages that it keeps stop a compaction, or make the file grow to a near quota.</summary>
    public bool IsInTheWay(bool isDeleting) =>
        _state.Backend is var backend && backend.Budget.MustReadersYield
        && (isDeleting || backend.SizeBytes > _view.Pages.SizeBytes
            || backend.SizeBytes - backend.SizeInUseBytes < backend.Options.DirtyBytesLimit);

    /// <summary>Returns false when it has read everything.</summary>
    /// <exception cref="CorruptionException">The file is damaged, or differs from the index.</exception>
    public bool Continue()
    {
        if (_revision == 0)
        {
            var cursor = _view.Pages.KeyCursor();
            var last = cursor.Last() ? RevisionKey.Read(cursor.Key, out _).Main : 1;
            _revision = Math.Max(last, MetaBucket.ReadScheduledCompact(_view.Pages) ?? 1);
            _liveKeys = _state.Index.Count([], [0], _revision);
        }

        if (_walk.Continue(DiskPolicy.DeferredScanStepBytes))
        {
            return true;
        }

        Expect(_liveKeys == 0 && _awaitTombstone.Count == 0, "the index has other keys");
        return false;
    }

    public void Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _previous = RecordIndexer.ReadNext(key, _previous, out var tombstone);
        var record = StoredKeyValue.Parse(value);
        if (!_state.Index.TryGet(record.Key, _revision, out var entry))
        {
            var name = Crc32C.Update(0, record.Key);
            _ = tombstone || !ComparesKeys ? _awaitTombstone.Remove(name) : _awaitTombstone.Add(name);
        }
        else if (entry.Modified <= _previous)
        {
            _liveKeys--;
            if (tombstone || entry != new IndexEntry(_previous, record.CreateRevision, record.Version))
            {
                Expect(isTrue: false, $"the index lacks revision {_previous}");
            }
            else if (HasOtherLease(record, entry))
            {
                Expect(isTrue: false, $"the key of revision {_previous} has another lease");
            }
        }
    }

    public void Dispose() => _view.Release();

    // The applier changes the index before the lessor, and retires the backend before it replaces the leases.
    private bool HasOtherLease(in StoredKeyValue record, IndexEntry entry) =>
        _lessor?.GetLease(record.Key) is { } lease && lease != record.Lease
        && (!lease.IsNone || _lessor.Contains(record.Lease))
        && (!lease.IsNone || _state.Orphans.LeaseOf(record.Key, entry.Modified.Main) != record.Lease)
        && _state.Index.TryGet(record.Key, long.MaxValue, out var newest) && newest == entry
        && !_state.Backend.IsRetired;

    private void Expect(bool isTrue, string problem)
    {
        if (!isTrue && ComparesKeys)
        {
            throw new CorruptionException("bucket key", $"differs from the checkpoint: {problem}");
        }
    }
}
