using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Watch;

/// <content>
/// Reading history, one piece at a time: for watchers that are behind, several at once, and for synced watchers if
/// changes are missing from the queue.
/// </content>
internal sealed partial class WatchNotifier : IRevisionVisitor
{
    private const string DamageReason = "netcd: a record in the history is damaged; watch from a later revision";

    // Upstream's watchBatchMaxRevs: maximum number of distinct revisions in one response.
    private static int RevisionsPerPieceMax => Knob.Of(1000, least: 1);

    // Maximum number of records read for one piece, which limits the time between two checks for new changes.
    private static int RecordsPerPieceMax => Knob.Of(20_000, least: 1);

    private readonly List<Watcher> _cohort = [];
    private long _cohortNumber;
    private int _turn;

    // The state of the piece that is being read.
    private long _readCohort;
    private long _readThrough;
    private int _readRevisions;
    private int _readRecords;
    private bool _isCut;

    /// <summary>
    /// Sends one piece of history to the watchers that are at one position of it. True if there were any.
    /// </summary>
    public bool CatchUp()
    {
        CheckOwner();
        Invariant.Check(_collected == 0, $"history is read before revision {_collected} is delivered");
        if (!TryFormCohort(out var from, out var to))
        {
            return false;
        }

        if (!TryReadPiece(from, to, _cohortNumber))
        {
            EndAtDamage();
            return true;
        }

        // Read this after the records: whatever a compaction removed in the meantime is at or below it. Watchers that
        // needed that are told so; for the others the piece is complete.
        var compacted = Math.Max(_history.CompactRevision, _history.RemovedRevision);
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
        Collect(revision.Main, isTombstone, storedKeyValue, _readCohort);
        return true;
    }

    // A stream gets the next piece when the last one has left its backlog. Other messages may wait there, because busy
    // synced watchers of the same stream may never let it become empty.
    private static bool WantsPiece(WatchStream stream) =>
        stream.UnsyncedWatchers > 0 && (stream.Backlog is not { } backlog || backlog.Taken >= stream.CatchUpPosition);

    private static bool MayCatchUp(Watcher watcher) =>
        WantsPiece(watcher.Stream) && watcher.Stream.Backlog?.HasRoomFor(watcher) != false;

    // Collects events from a revision on, up to _readThrough. Cohort 0 is the synced watchers.
    // False if a record of that revision or the next one is damaged.
    private bool TryReadPiece(long from, long to, long cohort)
    {
        _readCohort = cohort;
        _readThrough = from - 1;
        _readRevisions = 0;
        _readRecords = 0;
        _isCut = false;
        try
        {
            _history.ReadRevisions(new Revision(from, 0), to, this);
        }
        catch (CorruptionException damage)
        {
            if (_history.Survives(damage))
            {
                return false;
            }

            throw;
        }

        _readThrough = _isCut ? _readThrough : to;
        return true;
    }

    // Any of these watchers may need the damaged record, because its key is not certain either.
    private void EndAtDamage()
    {
        ForgetEvents();
        foreach (var watcher in _cohort.Where(one => one.Next <= _readThrough + 1))
        {
            Leave(watcher, HubWatcherState.Ended);
            _sender.Answer(watcher.Stream, _head.Ended(_notified, Term, watcher.Id, DamageReason));
        }

        _cohort.Clear();
    }

    /// <summary>
    /// Notifies synced watchers of changes that are missing from the queue, because nobody watched, the queue was full,
    /// or a snapshot brought them. The watchers stay synced, and a compaction waits until they were notified.
    /// </summary>
    private void NotifySkipped(long skipped, long announced)
    {
        if (skipped <= _notified)
        {
            return;
        }

        while (_changes.TryPeek(out var revision, out _, out _) && revision.Main <= skipped)
        {
            _changes.Take();
        }

        var to = Math.Min(skipped, announced);
        while (_notified < to && _watcherCount > _unsynced.Count)
        {
            var isRead = TryReadPiece(_notified + 1, to, cohort: 0);

            // Read this after the records, because a snapshot may replace the store at any time.
            if (!isRead || _notified + 1 < _history.RemovedRevision)
            {
                ForgetEvents();
                DemoteAll(to);
                return;
            }

            foreach (var group in _touched)
            {
                _bodies.Begin(group);
                for (var i = group.Synced.Count - 1; i >= 0; i--)
                {
                    DeliverSynced(group.Synced[i], FirstEvent(group, group.Synced[i].Next), _readThrough);
                }
            }

            ForgetEvents();
            EndOvertaxed();
            Volatile.Write(ref _notified, _readThrough);
        }
    }

    // Demotes the synced watchers that may need changes up to a revision, of which some are gone.
    private void DemoteAll(long through)
    {
        foreach (var stream in _streams)
        {
            foreach (var watcher in stream.Watchers.Values)
            {
                if (watcher.State == HubWatcherState.Synced && watcher.Next <= through)
                {
                    Demote(watcher, _notified + 1);
                }
            }
        }
    }

    /// <summary>
    /// Selects the next watcher whose stream has room, in turn, and all others that are behind at about the same
    /// position.
    /// </summary>
    private bool TryFormCohort(out long from, out long to)
    {
        from = 0;
        to = 0;

        // Every round asks, also while one stream with very many watchers sends its last piece.
        if (_streams.Count < _unsynced.Count && !_streams.Any(WantsPiece))
        {
            return false;
        }

        Watcher? lead = null;
        for (var i = 0; i < _unsynced.Count && lead is null; i++)
        {
            _turn = _turn + 1 < _unsynced.Count ? _turn + 1 : 0;
            lead = MayCatchUp(_unsynced[_turn]) ? _unsynced[_turn] : null;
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
            if (watcher.Next >= from && watcher.Next - from < RevisionsPerPieceMax && MayCatchUp(watcher))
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
        ref var unsynced = ref group.Unsynced;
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

            if (TryDeliver(watcher, first, _readThrough, out var end))
            {
                watcher.Stream.CatchUpPosition = Math.Max(watcher.Stream.CatchUpPosition, watcher.BacklogPosition);
            }

            if (end < group.Events.Count)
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
            _sender.Answer(watcher.Stream, _head.Compacted(compacted, Term, watcher.Id));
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
