using Netcd.Base;

namespace Netcd.Mvcc.Watch;

/// <content>Watchers that are behind read history, several at once, one piece at a time.</content>
internal sealed partial class WatchNotifier : IRevisionVisitor
{
    // Upstream's watchBatchMaxRevs: maximum number of distinct revisions in one response.
    private const int RevisionsPerPieceMax = 1000;

    // Maximum number of records read for one piece, which limits the time between two checks for new changes.
    private const int RecordsPerPieceMax = 20_000;

    private readonly List<Watcher> _cohort = [];
    private long _cohortNumber;
    private int _turn;

    // The state of the piece that is being read.
    private long _readThrough;
    private int _readRevisions;
    private int _readRecords;
    private bool _isCut;

    /// <summary>
    /// Sends one piece of history to the watchers that are at one position of it. True if there were any.
    /// </summary>
    public bool CatchUp()
    {
        if (!TryFormCohort(out var from, out var to))
        {
            return false;
        }

        _readThrough = from - 1;
        _readRevisions = 0;
        _readRecords = 0;
        _isCut = false;
        _history.ReadRevisions(new Revision(from, 0), to, this);
        if (!_isCut)
        {
            _readThrough = to;
        }

        // Read this after the records: whatever a compaction removed in the meantime is at or below it. Watchers that
        // needed that are told so; for the others the piece is complete.
        var compacted = _history.CompactRevision;
        foreach (var group in _touched)
        {
            DeliverPiece(group, compacted);
        }

        foreach (var watcher in _cohort)
        {
            Advance(watcher, compacted);
        }

        ForgetEvents();
        EndOvertaxed();
        _cohort.Clear();
        return true;
    }

    bool IRevisionVisitor.Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        // A piece ends between two revisions.
        if (revision.Main != _readThrough)
        {
            if (_readRevisions == RevisionsPerPieceMax
                || _readRecords >= RecordsPerPieceMax
                || _events.Bytes >= EventBodies.FullBytes)
            {
                _isCut = true;
                return false;
            }

            _readThrough = revision.Main;
            _readRevisions++;
        }

        _readRecords++;
        Collect(revision.Main, isTombstone, storedKeyValue, _cohortNumber);
        return true;
    }

    /// <summary>
    /// Selects the next watcher whose stream has room, in turn, and all others that are behind at about the same
    /// position.
    /// </summary>
    private bool TryFormCohort(out long from, out long to)
    {
        from = 0;
        to = 0;
        Watcher? lead = null;
        for (var i = 0; i < _unsynced.Count && lead is null; i++)
        {
            _turn = _turn + 1 < _unsynced.Count ? _turn + 1 : 0;
            lead = _unsynced[_turn].Stream.IsBlocked ? null : _unsynced[_turn];
        }

        if (lead is null)
        {
            return false;
        }

        _cohortNumber++;
        from = lead.Next;
        to = _notified;
        foreach (var watcher in _unsynced)
        {
            if (!watcher.Stream.IsBlocked && watcher.Next >= from && watcher.Next - from < RevisionsPerPieceMax)
            {
                watcher.Cohort = _cohortNumber;
                watcher.Group.Cohort = _cohortNumber;
                _cohort.Add(watcher);
            }
        }

        return true;
    }

    private void DeliverPiece(WatchGroup group, long compacted)
    {
        _bodies.Begin(group);
        var unsynced = group.Unsynced;
        for (var i = 0; i < unsynced.Count; i++)
        {
            var watcher = unsynced[i];
            if (watcher.Cohort != _cohortNumber || watcher.Next < compacted)
            {
                continue;
            }

            var first = FirstEvent(group, watcher.Next);
            if (first == group.Events.Count)
            {
                continue;
            }

            if (!TryDeliver(watcher, first, _notified, out var end))
            {
                // It stays at its position, and leaves this cohort.
                watcher.Cohort = 0;
            }
            else if (end < group.Events.Count)
            {
                // The rest of the piece is left for another cohort.
                watcher.Cohort = 0;
                watcher.Next = _events[group.Events[end]].Main;
            }
        }
    }

    private int FirstEvent(WatchGroup group, long next)
    {
        var low = 0;
        var high = group.Events.Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (_events[group.Events[middle]].Main < next)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>
    /// Moves a watcher of the cohort to the end of the piece. At the end of history it becomes synced.
    /// </summary>
    private void Advance(Watcher watcher, long compacted)
    {
        if (watcher.Cohort != _cohortNumber)
        {
            return;
        }

        if (watcher.Next < compacted)
        {
            Leave(watcher, HubWatcherState.Ended);
            Answer(watcher.Stream, _head.Compacted(compacted, Term, watcher.Id));
            return;
        }

        watcher.Next = Math.Max(watcher.Next, _readThrough + 1);
        if (watcher.Next > _notified)
        {
            RemoveUnsynced(watcher);
            watcher.State = HubWatcherState.Synced;
            watcher.Group.Synced.Add(watcher);
        }
    }
}
