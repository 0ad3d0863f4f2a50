using Netcd.Base;
using Netcd.Bbolt.Walking;
using Netcd.Disk.Background;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Scrubbing;

/// <summary>
/// Looks for damage in the database. It reads every page that one committed state uses, in steps, and compares them
/// with the seal and the list of free pages. The page cache can hide a bad disk, so it then reads them from the device
/// too. After a start from a checkpoint, it also compares the records with the live keys of the index and their leases.
/// </summary>
internal sealed class DatabaseScrub : IDisposable
{
    private readonly StoreState _state;
    private readonly Lessor? _lessor;
    private readonly BackendView _view;
    private readonly SealCheck _check;
    private readonly DeviceCheck? _device;
    private readonly bool _hasCheckpoint;

    // Checksums of the keys that have a put, but are not live in the index. Each needs a later tombstone.
    private readonly HashSet<uint> _awaitTombstone = [];
    // Reported last, because damage to the file would explain it.
    private string? _difference;

    // That of the file's state; 0 before the first step.
    private long _revision;
    private long _liveKeys;
    private bool _hasWalked;

    /// <exception cref="ObjectDisposedException">The backend is retired.</exception>
    public DatabaseScrub(StoreState state, Lessor? lessor)
    {
        (_state, _lessor, _hasCheckpoint) = (state, lessor, state.IsUnchecked);
        var sink = state.Backend.Options.Damage;
        _check = new SealCheck(sink?.Known, sink?.GoesOn == true) { Visitor = _hasCheckpoint ? Visit : null };
        (_view, var walk) = state.Backend.BeginAudit(_check.Walk with
        {
            ReadAheadBytes = DiskPolicy.ScrubStepBytes,
            ExtraBytesMax = 4L * DiskPolicy.ScrubStepBytes,
        });
        _check.Begin(_view.Pages.Transaction, _view.Pages.Seal, walk);
        _device = walk.Device;
    }

    public long ReadBytes => _check.ReadBytes;

    /// <inheritdoc cref="SealCheck.HasKnownDamage"/>
    public bool HasKnownDamage => _check.HasKnownDamage;

    /// <summary>After the end: how the index differs from the file, which is sound; null if it does not.</summary>
    public string? Difference => _difference;

    /// <summary>Whether a defragmentation or a snapshot has replaced the file that it reads.</summary>
    public bool IsOutdated => _view.IsOfReplacedFile || _state.Backend.IsRetired;

    /// <summary>False after a later compaction, because the index no longer knows the keys of this state.</summary>
    public bool ComparesKeys => _hasCheckpoint && _state.CompactRevision <= _revision;

    /// <summary>Whether the pages that it keeps stop a compaction, or make the file grow to a near quota.</summary>
    public bool IsInTheWay(bool isDeleting) =>
        _state.Backend is var backend && backend.Budget.MustReadersYield
        && (isDeleting || backend.SizeBytes > _view.Pages.SizeBytes
            || backend.SizeBytes - backend.SizeInUseBytes < backend.Options.DirtyBytesLimit);

    /// <summary>Returns false when it has read everything.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public bool Continue()
    {
        if (!_hasWalked)
        {
            _hasWalked = !Walk();
            return true;
        }

        try
        {
            return _device?.Continue(DiskPolicy.ScrubStepBytes) == true;
        }
        catch (ObjectDisposedException) when (IsOutdated)
        {
            return true;
        }
    }

    public void Dispose() => _view.Release();

    private bool Walk()
    {
        if (_revision == 0 && _hasCheckpoint)
        {
            var cursor = _view.Pages.KeyCursor();
            var last = cursor.Last() ? RevisionKey.Read(cursor.Key, out _).Main : 1;
            _revision = Math.Max(last, MetaBucket.ReadScheduledCompact(_view.Pages) ?? 1);
            _liveKeys = _state.Index.Count([], [0], _revision);
        }

        if (_check.Continue(DiskPolicy.ScrubStepBytes))
        {
            return true;
        }

        // An empty bucket adds nothing to the seal, so its name may be damaged.
        for (var id = default(BucketId); (int)id < Buckets.Count; id++)
        {
            _view.Pages.Bucket(id);
        }

        Expect(_liveKeys == 0 && _awaitTombstone.Count == 0, "the index has other keys");
        return false;
    }

    private void Visit(Revision revision, bool tombstone, uint checksum, in StoredKeyValue record)
    {
        if (!_state.Index.TryGet(record.Key, _revision, out var entry))
        {
            var name = Crc32C.Update(0, record.Key);
            _ = tombstone || !ComparesKeys ? _awaitTombstone.Remove(name) : _awaitTombstone.Add(name);
        }
        else if (entry.Modified <= revision)
        {
            _liveKeys--;
            if (tombstone || entry != new IndexEntry(revision, record.CreateRevision, record.Version, checksum))
            {
                Expect(isTrue: false, $"the index lacks revision {revision}");
            }
            else if (HasOtherLease(record, entry))
            {
                Expect(isTrue: false, $"the key of revision {revision} has another lease");
            }
        }
    }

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
            _difference ??= problem;
        }
    }
}
