using System.Buffers;
using Netcd.Base;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Mvcc;

/// <summary>Reads the data that watchers need: records in revision order, and the value before an event.</summary>
internal static class HistoryReader
{
    /// <summary>Implements <see cref="IWatchHistory.ReadRevisions"/>.</summary>
    /// <exception cref="CorruptionException">A record is damaged or missing.</exception>
    public static void Read(StoreState state, Revision from, long toMain, IRevisionVisitor visitor)
    {
        var check = new HistoryCheck(state, from, toMain, visitor);
        Read(state.Backend, from, toMain, check);
        check.End();
    }

    /// <summary>Does the same without any check.</summary>
    public static void Read(Backend backend, Revision from, long toMain, IRevisionVisitor visitor)
    {
        var view = backend.AcquireView();
        try
        {
            Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
            var cursor = view.Pages.KeyCursor();
            var start = key[..RevisionKey.Write(key, from, tombstone: false)];
            for (var found = cursor.Seek(start); found; found = cursor.Next())
            {
                var revision = RevisionKey.Read(cursor.Key, out var tombstone);
                if (revision.Main > toMain || !visitor.Visit(revision, tombstone, cursor.Value))
                {
                    return;
                }
            }

            if (view.Frozen is null || Visit(view.Frozen.Revisions, from, toMain, visitor))
            {
                Visit(view.Active.Revisions, from, toMain, visitor);
            }
        }
        finally
        {
            view.Release();
        }
    }

    /// <summary>
    /// Implements <see cref="IWatchHistory.TryReadAt"/>, in the order of steps that <see cref="RangeReader"/> explains.
    /// </summary>
    public static bool TryReadAt(
        StoreState state, ReadOnlySpan<byte> key, long atRevision, IBufferWriter<byte> destination)
    {
        var view = state.Backend.AcquireView();
        try
        {
            if (!state.Index.TryGet(key, atRevision, out var entry) || atRevision < state.RemovedRevision)
            {
                return false;
            }

            destination.Write(view.ReadChecked(RecordLocator.LocateOne(view, entry.Modified, entry.Checksum)));
            return true;
        }
        finally
        {
            view.Release();
        }
    }

    private static bool Visit(RevisionBuffer buffer, Revision from, long toMain, IRevisionVisitor visitor)
    {
        for (var i = buffer.LowerBound(from); i < buffer.Count; i++)
        {
            var revision = buffer.RevisionAt(i, out var tombstone);
            if (revision.Main > toMain || !visitor.Visit(revision, tombstone, buffer.ValueAt(i)))
            {
                return false;
            }
        }

        return true;
    }
}
