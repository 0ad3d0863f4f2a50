using System.Threading.Channels;

namespace Netcd.Client.Watch;

/// <summary>
/// The state of all watchers on one stream, and the handling of the server's answers. It does no I/O: requests go to a
/// queue, and batches go to the watchers' queues. Watches are created one at a time, because the server assigns their
/// IDs. Thread safe; with the lock held, only the watchers' queues are called.
/// </summary>
internal sealed class WatchTable(int batchesMax, int bytesMax)
{
    // Enough for several requests in quick succession, including those that the server never answered.
    private const int ForeignProgressMax = 4;

    private readonly Lock _lock = new();

    // The lock guards all fields below.
    private readonly HashSet<EtcdWatcher> _watchers = [];
    private readonly Dictionary<long, EtcdWatcher> _active = [];
    private LinkedList<EtcdWatcher> _queued = [];

    // The watcher that the server is creating. If it is closed before the answer arrives, it stays here until then.
    private EtcdWatcher? _creating;
    private ChannelWriter<WatchRequest>? _outgoing;
    private bool _wantsProgress;

    // Number of progress requests on this stream without an answer. A server that lags behind does not answer them.
    private int _progressAsked;

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return _watchers.Count == 0;
            }
        }
    }

    /// <summary>Returns a copy of the list.</summary>
    public EtcdWatcher[] All
    {
        get
        {
            lock (_lock)
            {
                return [.. _watchers];
            }
        }
    }

    /// <summary>Adds a watcher. Returns true if it is the first.</summary>
    public bool Add(EtcdWatcher watcher)
    {
        lock (_lock)
        {
            _watchers.Add(watcher);
            watcher.Place = _queued.AddLast(watcher);
            AskNext();
            return _watchers.Count == 1;
        }
    }

    /// <summary>Ends a watcher, and cancels its watch at the server. Returns false if it had already ended.</summary>
    public bool Remove(EtcdWatcher watcher)
    {
        lock (_lock)
        {
            if (watcher.State == WatcherState.Ended)
            {
                return false;
            }

            Forget(watcher);
            watcher.State = WatcherState.Ended;
            _watchers.Remove(watcher);
            return true;
        }
    }

    /// <summary>Sets the requests of a new stream, and starts to create the queued watches.</summary>
    public void Attach(ChannelWriter<WatchRequest> outgoing)
    {
        lock (_lock)
        {
            _outgoing = outgoing;
            AskNext();
        }
    }

    /// <summary>Returns all watchers of the stream that ended to the queue for the next one.</summary>
    public void Detach()
    {
        lock (_lock)
        {
            _outgoing = null;
            var again = new LinkedList<EtcdWatcher>(_active.Values);
            if (_creating is { State: WatcherState.Creating } creating)
            {
                again.AddLast(creating);
            }

            foreach (var watcher in again)
            {
                watcher.State = WatcherState.Queued;
                watcher.WatchId = -1;
                watcher.Fragment = null;
            }

            foreach (var watcher in _queued)
            {
                again.AddLast(watcher);
            }

            _active.Clear();
            _creating = null;
            _progressAsked = 0;
            _queued = again;
            for (var place = again.First; place is not null; place = place.Next)
            {
                place.Value.Place = place;
            }
        }
    }

    /// <summary>Queues a rejected watcher again, for the next stream.</summary>
    public void Retry(EtcdWatcher watcher)
    {
        lock (_lock)
        {
            if (watcher.State != WatcherState.Ended)
            {
                watcher.State = WatcherState.Queued;
                watcher.Place = _queued.AddFirst(watcher);
            }
        }
    }

    /// <summary>
    /// Requests a progress notification as soon as all watches have been created. Returns false if there are none.
    /// </summary>
    public bool RequestProgress()
    {
        lock (_lock)
        {
            _wantsProgress = _watchers.Count > 0;
            AskNext();
            return _watchers.Count > 0;
        }
    }

    /// <summary>
    /// Accounts for a batch that a reader has taken. A parked watcher resumes when it holds at most half of its limits.
    /// </summary>
    public void Taken(EtcdWatcher watcher, WatchResponse batch)
    {
        var bytes = batch.CalculateSize();
        lock (_lock)
        {
            watcher.HeldBatches--;
            watcher.HeldBytes -= bytes;
            if (watcher.State == WatcherState.Parked
                && watcher.HeldBatches <= batchesMax / 2 && watcher.HeldBytes <= bytesMax / 2)
            {
                watcher.State = WatcherState.Queued;
                watcher.Place = _queued.AddLast(watcher);
                AskNext();
            }
        }
    }

    /// <summary>Handles an answer. If it ends a watch, returns the watcher and the reason.</summary>
    public (EtcdWatcher? Watcher, EtcdException? Problem) Take(WatchResponse response)
    {
        lock (_lock)
        {
            if (response.Created)
            {
                return TakeCreated(response);
            }

            if (response.Canceled)
            {
                return TakeCanceled(response);
            }

            TakeEvents(response);
            return default;
        }
    }

    private (EtcdWatcher?, EtcdException?) TakeCreated(WatchResponse response)
    {
        var watcher = _creating;
        _creating = null;
        try
        {
            if (watcher is null)
            {
                return default;
            }

            if (response.Canceled || response.WatchId < 0)
            {
                return watcher.State == WatcherState.Ended || TryStartLater(watcher, response)
                    ? default
                    : (watcher, RefusalAtOnce(response));
            }

            if (watcher.State == WatcherState.Ended)
            {
                Cancel(response.WatchId);
                return default;
            }

            watcher.State = WatcherState.Active;
            watcher.WatchId = response.WatchId;
            watcher.StreamRevision = response.Header.Revision;
            watcher.ForeignProgress = Math.Min(_progressAsked, ForeignProgressMax);
            watcher.Refusals = 0;
            _active[response.WatchId] = watcher;
            if (watcher.NextRevision <= 0)
            {
                // Remember the revision, so that the watch starts here again if the stream breaks before the first
                // event.
                watcher.NextRevision = response.Header.Revision + 1;
            }

            if (watcher.CreatedRevision == 0)
            {
                watcher.CreatedRevision = response.Header.Revision;
                watcher.SetCreated();
                if (watcher.CreatedNotify)
                {
                    Hold(watcher, response);
                }
            }

            return default;
        }
        finally
        {
            AskNext();
        }
    }

    private (EtcdWatcher?, EtcdException?) TakeCanceled(WatchResponse response)
    {
        if (!_active.Remove(response.WatchId, out var watcher))
        {
            return default;
        }

        // The server keeps a watch that it has ended until the client cancels it, and answers no progress request of
        // the stream in the meantime.
        Cancel(response.WatchId);
        watcher.WatchId = -1;
        return TryStartLater(watcher, response) ? default : (watcher, Refusal(response));
    }

    // Queues a watcher again if it started one revision early, and only that one is compacted.
    private bool TryStartLater(EtcdWatcher watcher, WatchResponse response)
    {
        if (response.CompactRevision == 0
            || response.CompactRevision != watcher.NextRevision
            || watcher.Request.StartRevision != watcher.NextRevision - 1)
        {
            return false;
        }

        watcher.FirstRevision = watcher.NextRevision;
        watcher.Fragment = null;
        watcher.State = WatcherState.Queued;
        watcher.Place = _queued.AddFirst(watcher);
        AskNext();
        return true;
    }

    private static EtcdException RefusalAtOnce(WatchResponse response) =>
        response.CompactRevision == 0 && response.CancelReason.Length > 0
        && response.CancelReason != EtcdErrors.Compacted
            ? EtcdException.WatchRefused(response.CancelReason)
            : Refusal(response);

    private static EtcdException Refusal(WatchResponse response) =>
        response.CompactRevision != 0 || response.CancelReason == EtcdErrors.Compacted
            ? new CompactedException(response.CompactRevision) { WatchEnd = response }
            : response.CancelReason.Length > 0
                ? new EtcdException(StatusCode.FailedPrecondition, response.CancelReason)
                : new EtcdException(StatusCode.OutOfRange, EtcdErrors.FutureRevision);

    private void TakeEvents(WatchResponse response)
    {
        if (response.Events.Count == 0 && !response.Fragment && response.WatchId == -1)
        {
            _progressAsked = Math.Max(0, _progressAsked - 1);
            foreach (var each in _active.Values.ToArray())
            {
                if (IsOf(each, response))
                {
                    TakeProgress(each, response.Clone());
                }
            }
        }
        else if (_active.TryGetValue(response.WatchId, out var watcher))
        {
            if (response.Events.Count == 0 && !response.Fragment && watcher.Fragment is null)
            {
                TakeProgress(watcher, response);
            }
            else
            {
                TakeEvents(watcher, response);
            }
        }
    }

    // Whether a progress answer includes this watcher. The server answers for the watches that existed when it received
    // the request. A watch that was created later, to read old revisions, is not included, although the answer may
    // arrive after the watch's creation.
    private static bool IsOf(EtcdWatcher watcher, WatchResponse response)
    {
        var revision = response.Header.Revision;
        if (watcher.NextRevision > watcher.StreamRevision || revision > watcher.StreamRevision)
        {
            return true;
        }

        if (revision < watcher.StreamRevision || watcher.ForeignProgress == 0)
        {
            return revision == watcher.StreamRevision;
        }

        watcher.ForeignProgress--;
        return false;
    }

    private void TakeProgress(EtcdWatcher watcher, WatchResponse response)
    {
        watcher.NextRevision = Math.Max(watcher.NextRevision, response.Header.Revision + 1);
        Hold(watcher, response);
    }

    private void TakeEvents(EtcdWatcher watcher, WatchResponse response)
    {
        if (watcher.Fragment is { } before)
        {
            before.Events.AddRange(response.Events);
            before.Header = response.Header;
            before.Fragment = response.Fragment;
            response = before;
            watcher.Fragment = null;
        }

        if (response.Fragment)
        {
            // The next fragment may contain more events of the last revision. Hold that revision back, so that the
            // reader gets it complete, even if the stream breaks in between.
            watcher.Fragment = SplitOff(response);
            response.Fragment = false;
        }

        if (response.Events.Count > 0 && response.Events[0].Kv.ModRevision < watcher.NextRevision)
        {
            var unseen = response.Events.SkipWhile(change => change.Kv.ModRevision < watcher.NextRevision).ToArray();
            response.Events.Clear();
            response.Events.AddRange(unseen);
        }

        if (response.Events.Count > 0)
        {
            watcher.NextRevision = response.Events[^1].Kv.ModRevision + 1;
            watcher.KeySpace?.Outside(response);
            Hold(watcher, response);
        }
    }

    private static WatchResponse SplitOff(WatchResponse response)
    {
        var events = response.Events;
        var first = events.Count;
        while (first > 0 && events[first - 1].Kv.ModRevision == events[^1].Kv.ModRevision)
        {
            first--;
        }

        var rest = new WatchResponse { Header = response.Header, WatchId = response.WatchId, Fragment = true };
        for (var i = first; i < events.Count; i++)
        {
            rest.Events.Add(events[i]);
        }

        while (events.Count > first)
        {
            events.RemoveAt(events.Count - 1);
        }

        // A reader may resume after the header's revision.
        response.Header = new ResponseHeader(response.Header) { Revision = first > 0 ? events[^1].Kv.ModRevision : 0 };
        return rest;
    }

    private void Hold(EtcdWatcher watcher, WatchResponse response)
    {
        var bytes = response.CalculateSize();
        watcher.LongestBytes = watcher.HeldBatches == 0 ? bytes : Math.Max(watcher.LongestBytes, bytes);
        watcher.HeldBatches++;
        watcher.HeldBytes += bytes;
        watcher.Queue(response);

        // The longest batch does not count, or one large revision would park a reader that keeps up.
        if (watcher.State == WatcherState.Active
            && (watcher.HeldBatches >= batchesMax || watcher.HeldBytes - watcher.LongestBytes >= bytesMax))
        {
            Forget(watcher);
            watcher.State = WatcherState.Parked;
        }
    }

    /// <summary>Removes a watcher from the stream and the queue.</summary>
    private void Forget(EtcdWatcher watcher)
    {
        if (watcher.State == WatcherState.Active && _active.Remove(watcher.WatchId))
        {
            Cancel(watcher.WatchId);
        }
        else if (watcher.Place is { } place && place.List == _queued)
        {
            _queued.Remove(place);
        }

        watcher.WatchId = -1;
        watcher.Fragment = null;
    }

    private void Cancel(long watchId) =>
        _outgoing?.TryWrite(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = watchId } });

    /// <summary>
    /// Asks the server to create the next watch, unless it is creating one. If none is left, sends a requested progress
    /// request.
    /// </summary>
    private void AskNext()
    {
        if (_outgoing is null || _creating is not null)
        {
            return;
        }

        if (_queued.First is { } first)
        {
            _queued.RemoveFirst();
            _creating = first.Value;
            _creating.State = WatcherState.Creating;
            _creating.Request.StartRevision = _creating.StartRevision;
            _outgoing.TryWrite(new WatchRequest { CreateRequest = _creating.Request.Clone() });
        }
        else if (_wantsProgress)
        {
            _wantsProgress = false;
            _progressAsked++;
            _outgoing.TryWrite(new WatchRequest { ProgressRequest = new WatchProgressRequest() });
        }
    }
}
