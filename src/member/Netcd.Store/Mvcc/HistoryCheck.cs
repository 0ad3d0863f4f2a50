using Netcd.Base;
using Netcd.Store.Checksums;
using Netcd.Store.Storage;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Mvcc;

/// <summary>
/// Passes records on only if they are the next ones in the <see cref="HistoryChecksums"/>. Create it before the view
/// that is read. Records below the last compaction have no checksums there, and watchers discard them.
/// </summary>
internal sealed class HistoryCheck(StoreState state, Revision from, long toMain, IRevisionVisitor visitor)
    : IRevisionVisitor
{
    // The view has every record up to here. Later ones are still being written.
    private readonly long _lastMain = Math.Min(toMain, state.CurrentRevision);
    private HistoryChecksums.Cursor _expected = state.Index.History.Checksums.Seek(from);
    private Revision _lowest = from;
    private bool _isStopped;
    private HashSet<Revision>? _keptAtCompaction;

    public bool Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        SkipCompactedBelow(revision);
        var isExpected = _expected.IsOnRecord && _expected.Revision == revision;
        if (revision < _lowest || (!isExpected && revision.Main <= _lastMain && revision.Main >= state.RemovedRevision))
        {
            throw new CorruptionException("bucket key", $"revision {revision} is in the file but not in the index");
        }

        if (isExpected && revision.Main <= _lastMain)
        {
            if (!_expected.Matches(Crc32C.Update(0, storedKeyValue)))
            {
                throw new CorruptionException("bucket key", $"revision {revision} does not match its checksum");
            }

            _expected.MoveNext();
        }

        _lowest = new Revision(revision.Main, revision.Sub + 1);
        _isStopped = !visitor.Visit(revision, isTombstone, storedKeyValue);
        return !_isStopped;
    }

    /// <summary>Call it after the last record.</summary>
    public void End()
    {
        if (!_isStopped)
        {
            SkipCompactedBelow(new Revision(_lastMain + 1, 0));
        }
    }

    private void SkipCompactedBelow(Revision end)
    {
        while (_expected is { IsOnRecord: true, Revision: var next } && next < end && next.Main <= _lastMain)
        {
            if (IsKept(next))
            {
                throw RecordLocator.Missing(next);
            }

            _expected.MoveNext();
        }
    }

    // Of its own revision, a compaction removes only the puts that this revision has superseded. Hardly any transaction
    // does that, so the walk over the index is rare. A later compaction may begin during it.
    private bool IsKept(Revision record) => record.Main > state.RemovedRevision
        || (record.Main == state.RemovedRevision
            && (_keptAtCompaction ??= state.Index.KeptAt(record.Main)).Contains(record)
            && record.Main == state.RemovedRevision);
}
