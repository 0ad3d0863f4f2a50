using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// Finds records of one view. It remembers its position in the file, so that finding revisions near each other is
/// cheap. Must not be used after the caller has released the view.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public ref struct RecordLocator
{
    private readonly BackendView _view;
    private BboltCursor _cursor;

    internal RecordLocator(BackendView view)
    {
        _view = view;
        _cursor = view.Pages.KeyCursor();
    }

    /// <summary>Finds a single record. That is cheaper than setting up a locator's cursor.</summary>
    /// <exception cref="CorruptionException">The backend has no such record.</exception>
    public static RecordLocation LocateOne(BackendView view, Revision revision, uint checksum)
    {
        if (view.TryLocateBuffered(revision, checksum, out var location))
        {
            return location;
        }

        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        key = key[..RevisionKey.Write(key, revision, tombstone: false)];
        return view.Pages.TryLocateKey(key, out var offset, out var length)
            ? new RecordLocation(offset, length, checksum)
            : throw Missing(revision);
    }

    /// <summary>Finds a put's record by revision. Returning the location would cost a slow copy for each.</summary>
    /// <exception cref="CorruptionException">The backend has no such record.</exception>
    public void Locate(in Revision revision, uint checksum, out RecordLocation location)
    {
        if (_view.TryLocateBuffered(revision, checksum, out location))
        {
            return;
        }

        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        key = key[..RevisionKey.Write(key, revision, tombstone: false)];
        if (!_cursor.FindNear(key))
        {
            throw Missing(revision);
        }

        var offset = _cursor.ValueLocation(out var length);
        location = new RecordLocation(offset, length, checksum);
    }

    internal static CorruptionException Missing(Revision revision) =>
        new("bucket key", $"revision {revision} is in the index but not in the file");
}
