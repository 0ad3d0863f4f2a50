using Netcd.Base;
using Netcd.Store.Checksums;

namespace Netcd.Store.Storage;

/// <summary>
/// A pinned state of the backend: the committed pages as of one transaction, plus the buffers that are not in them yet.
/// All readers of that state share it through a reference count, so acquiring it costs one interlocked addition.
/// </summary>
/// <remarks>
/// For bucket <c>key</c>, a view contains at least every record written before it was acquired, and later ones while
/// its active buffer fills; readers use revisions that they read before acquiring the view. The engine does not reuse
/// the pages of a view until it is released, so a long-lived view makes the file grow.
/// </remarks>
public sealed class BackendView
{
    private readonly BackendPages _pages;
    private readonly WriteBuffer? _frozen;
    private readonly WriteBuffer _active;

    // Starts at 1 for the backend's own reference. A racing reader may raise it from zero again, but not from
    // ClosedReferences.
    private int _references = 1;

    private const int ClosedReferences = int.MinValue / 2;

    internal BackendView(BackendPages pages, WriteBuffer? frozen, WriteBuffer active, long sequence)
    {
        _pages = pages;
        _frozen = frozen;
        _active = active;
        Sequence = sequence;
        pages.AddReference();
        frozen?.AddReference();
        active.AddReference();
    }

    /// <summary>Backend transactions committed before this state.</summary>
    internal long Sequence { get; }

    /// <summary>
    /// Whether another file has replaced that of this state, so that it is kept for its readers only.
    /// </summary>
    internal bool IsOfReplacedFile => _pages.Transaction.IsLeftOver;

    internal BackendPages Pages => _pages;

    internal WriteBuffer? Frozen => _frozen;

    internal WriteBuffer Active => _active;

    /// <summary>Returns a locator for one or many records of this view.</summary>
    public RecordLocator OpenLocator() => new(this);

    /// <summary>Returns the stored bytes at a location of this view; valid while the reference is held.</summary>
    public ReadOnlySpan<byte> Read(RecordLocation location)
    {
        if (location.Position >= 0)
        {
            return _pages.Read(location);
        }

        var tagged = ~location.Position;
        var buffer = (tagged & 1) != 0 ? _active : _frozen;
        Invariant.Check(buffer is not null);
        return buffer.Revisions.ValueAt((int)(tagged >> 1));
    }

    /// <summary>Does the same, and compares them with their checksum.</summary>
    /// <exception cref="CorruptionException">They are damaged.</exception>
    public ReadOnlySpan<byte> ReadChecked(RecordLocation location)
    {
        var stored = Read(location);
        return Crc32C.Update(0, stored) == location.Checksum
            ? stored
            : throw DamagedRecordException.Of(stored, location.Checksum);
    }

    /// <summary>Prefetches a record that will be read soon. A hint, useful only for records in the file.</summary>
    internal void Prefetch(RecordLocation location)
    {
        if (location.Position >= 0)
        {
            _pages.Prefetch(location);
        }
    }

    /// <summary>Releases a reference. The last release frees the buffers and ends the read transaction.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0
            && Interlocked.CompareExchange(ref _references, ClosedReferences, 0) == 0)
        {
            _pages.ReleaseReference();
            _frozen?.ReleaseReference();
            _active.ReleaseReference();
        }
    }

    /// <summary>Finds a record that is not committed as of this view.</summary>
    internal bool TryLocateBuffered(Revision revision, uint checksum, out RecordLocation location)
    {
        var slot = _active.Revisions.IndexOf(revision);
        if (slot >= 0)
        {
            location = new RecordLocation(~(((long)slot * 2) + 1), _active.Revisions.LengthAt(slot), checksum);
            return true;
        }

        if (_frozen is not null && (slot = _frozen.Revisions.IndexOf(revision)) >= 0)
        {
            location = new RecordLocation(~((long)slot * 2), _frozen.Revisions.LengthAt(slot), checksum);
            return true;
        }

        location = default;
        return false;
    }

    /// <summary>Adds a reference; false if the view was closed before.</summary>
    internal bool TryAddReference() => Interlocked.Increment(ref _references) > 0;
}
