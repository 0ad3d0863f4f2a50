using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Store.Schema;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Watch;

/// <summary>
/// The state of all watchers, and the work on it, which only the holder of the hub's lock does: it matches new
/// changes with the synced watchers, carries out requests, and sends history to watchers that are behind.
/// </summary>
/// <remarks>
/// A watcher is synced when it has every event up to <see cref="_notified"/>. It then gets the events of the next
/// revision as soon as that is notified. If the sink has no room, they wait in the stream's backlog. If that is full
/// too, the watcher becomes unsynced at the first event that it misses: only the revision is kept, and the watcher
/// reads history from there once there is room. Memory use is therefore limited however slow clients are.
/// </remarks>
internal sealed partial class WatchNotifier
{
    // The hub's lock, which every caller holds.
    private readonly Lock _owner;
    private readonly IWatchHistory _history;
    private readonly WatchHubOptions _options;
    private readonly RecentChanges _changes;
    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly Prng _random;
    private readonly WatchResponseHead _head;
    private readonly WatchGroups _groups;
    private readonly EventSet _events;
    private readonly EventBodies _bodies;
    private readonly WatchSender _sender;

    private readonly HashSet<WatchStream> _streams = [];
    private readonly List<Watcher> _unsynced = [];

    // A set, from which a stream that closes is removed: it would keep its connection's buffers for a whole interval.
    private readonly SortedSet<WatchStream> _ticks = new(
        Comparer<WatchStream>.Create(static (left, right) => Nullable.Compare(left.NextTick, right.NextTick)));

    private readonly List<WatchStream> _owedProgress = [];

    // For the current revision or piece of history.
    private readonly List<WatchGroup> _matches = [];
    private readonly List<WatchGroup> _touched = [];

    // Watchers whose next events are too long for a message.
    private readonly List<Watcher> _overtaxed = [];

    // Main revision up to which synced watchers were notified of everything. Never above the announced one.
    private long _notified;

    // The revision whose events are collected but not delivered; 0 for none.
    private long _collected;
    private int _streamCount;
    private int _watcherCount;
    private int _slowCount;
    private long _eventsSent;
    private long _ticksScheduled;

    public WatchNotifier(
        IWatchHistory history, WatchHubOptions options, RecentChanges changes, TimeProvider time, Lock owner)
    {
        _owner = owner;
        _history = history;
        _options = options;
        _changes = changes;
        _time = time;
        _origin = time.GetTimestamp();
        _random = new Prng(options.Seed);
        _head = new WatchResponseHead(options.ClusterId, options.MemberId);
        _groups = new WatchGroups(options.Seed);
        _events = new EventSet(history);
        _bodies = new EventBodies(_events);
        _sender = new WatchSender(options);
        Times = new WatchTimes(time);
    }

    public WatchTimes Times { get; }

    public IEnumerable<WatchBacklog> Backlogs => _streams.Select(stream => stream.Backlog).OfType<WatchBacklog>();

    public IEnumerable<StreamLag> Lags => _streams.Select(stream => StreamLag.Of(stream, _notified));

    // Read by any thread.
    public int StreamCount => Volatile.Read(ref _streamCount);

    public int WatcherCount => Volatile.Read(ref _watcherCount);

    public int SlowWatcherCount => Volatile.Read(ref _slowCount);

    public long EventsSent => Volatile.Read(ref _eventsSent);

    public long Notified => Volatile.Read(ref _notified);

    /// <summary>Raft term for headers.</summary>
    public Term Term { get; set; }

    /// <summary>Time until the next progress tick is due; null if there is none.</summary>
    public TimeSpan? UntilTick =>
        _ticks.Min?.NextTick is { } tick ? TimeSpan.FromTicks(Math.Max(0, (tick.Due - Now).Ticks)) : null;

    // With more watched ranges, finding those of a key may take too long for the thread that applies.
    private static int WatchRangesHereMax => Knob.Of(2048, least: 1);

    private TimeSpan Now => _time.GetElapsedTime(_origin);

    /// <summary>
    /// Notifies synced watchers of everything up to an announced revision. True if there was anything new.
    /// </summary>
    public bool Notify(long announced)
    {
        CheckOwner();
        if (announced == _notified)
        {
            return false;
        }

        Invariant.Check(announced > _notified);
        DeliverCollected();
        NotifySkipped(_changes.SkippedThrough, announced);
        while (TryCollectRevision(announced))
        {
            DeliverCollected();
        }

        Volatile.Write(ref _notified, announced);
        return true;
    }

    /// <summary>
    /// Does the same if that takes only a few responses, of so many bytes in all. Otherwise it returns false, and
    /// <see cref="Notify"/> must continue the work.
    /// </summary>
    public bool TryNotifyFew(long announced, long bytesMax)
    {
        CheckOwner();
        if (_collected != 0 || _changes.SkippedThrough > _notified || _groups.RangeCount > WatchRangesHereMax)
        {
            return false;
        }

        Invariant.Check(announced >= _notified);
        var responsesLeft = HeldSinks.ResponsesMax;
        while (TryCollectRevision(announced))
        {
            foreach (var group in _touched)
            {
                for (var i = 0; i < group.Synced.Count; i++)
                {
                    if (--responsesLeft < 0 || !IsCheap(group.Synced[i], ref bytesMax))
                    {
                        return false;
                    }
                }
            }

            DeliverCollected();
        }

        Volatile.Write(ref _notified, announced);
        return true;
    }

    /// <summary>Makes the revisions after this one count as new again.</summary>
    public void GoBackTo(long revision)
    {
        CheckOwner();
        Volatile.Write(ref _notified, Math.Min(_notified, revision));
    }

    /// <summary>Sends the progress notifications that are due. True if there were any ticks.</summary>
    public bool Tick()
    {
        CheckOwner();
        var now = Now;
        var worked = false;
        while (_ticks.Min is { } stream && stream.NextTick?.Due <= now)
        {
            CancelTick(stream);
            worked = true;
            if (stream.ProgressWatchers == 0)
            {
                continue;
            }

            var started = _time.GetTimestamp();
            foreach (var watcher in stream.Watchers.Values)
            {
                if (watcher.ProgressNotify)
                {
                    NotifyProgress(watcher);
                }
            }

            Times.ProgressSeconds.ObserveSince(_time, started);
            ScheduleTick(stream, now);
        }

        return worked;
    }

    /// <summary>Sends the responses that <see cref="HeldSinks"/> has kept for this thread.</summary>
    public void SendHeld()
    {
        CheckOwner();
        _sender.SendHeld();
        Times.EndRound();
    }

    /// <summary>Removes everything at the end.</summary>
    public void Close()
    {
        CheckOwner();
        ForgetEvents();
        foreach (var stream in _streams.ToArray())
        {
            CloseStream(stream);
        }
    }

    private void CheckOwner() =>
        Invariant.Check(_owner.IsHeldByCurrentThread, $"the watchers are used without the hub's lock");

    // A previous value may be much longer than its change. It stays encoded for whoever delivers the event.
    private bool IsCheap(Watcher watcher, ref long bytesLeft)
    {
        var events = watcher.Group.Events;
        for (var i = 0; i < events.Count && bytesLeft >= 0; i++)
        {
            bytesLeft -= _events.Encoded(events[i], watcher.PrevKv).Length;
        }

        return bytesLeft >= 0 && !watcher.Stream.Sink.Compresses;
    }

    // Collects the events of the next revision, if that is announced.
    private bool TryCollectRevision(long announced)
    {
        while (_changes.TryPeek(out var revision, out var isTombstone, out var stored)
            && (_collected == 0 ? revision.Main <= announced : revision.Main == _collected))
        {
            _collected = revision.Main;
            Collect(_collected, isTombstone, stored, cohort: 0);
            _changes.Take();
        }

        return _collected != 0;
    }

    private void DeliverCollected()
    {
        var main = _collected;
        _collected = 0;
        foreach (var group in _touched)
        {
            _bodies.Begin(group);
            ref var synced = ref group.Synced;
            for (var i = synced.Count - 1; i >= 0; i--)
            {
                var watcher = synced[i];
                if (watcher.Next <= main)
                {
                    DeliverSynced(watcher, 0, main);
                }
            }
        }

        ForgetEvents();
        EndOvertaxed();
    }

    // Sends a synced watcher the events of its group from one on, which are all that it lacks up to a revision.
    private void DeliverSynced(Watcher watcher, int first, long through)
    {
        var events = watcher.Group.Events;
        while (first < events.Count)
        {
            if (!TryDeliver(watcher, first, through, out first))
            {
                Demote(watcher, _events[events[first]].Main);
                return;
            }
        }

        watcher.Next = Math.Max(watcher.Next, through + 1);
    }

    /// <summary>
    /// Adds a change to the current events if a group has watchers for it: synced ones, or those of a catch-up.
    /// </summary>
    private void Collect(long main, bool isTombstone, ReadOnlySpan<byte> stored, long cohort)
    {
        if (cohort == 0 && _watcherCount == _unsynced.Count)
        {
            return;
        }

        var record = StoredKeyValue.Parse(stored);
        _groups.Match(record.Key, _matches);
        var index = -1;
        foreach (var group in _matches)
        {
            if (cohort == 0 ? group.Synced.Count == 0 : group.Cohort != cohort)
            {
                continue;
            }

            if (index < 0)
            {
                index = _events.Add(main, isTombstone, record, stored);
            }

            if (group.Events.Count == 0)
            {
                _touched.Add(group);
            }

            group.Events.Add(index);
        }
    }

    private void ForgetEvents()
    {
        foreach (var group in _touched)
        {
            group.Events.Clear();
            if (group.Events.Capacity > EventSet.KeptEventsMax)
            {
                group.Events.TrimExcess();
            }
        }

        _touched.Clear();
        _bodies.Clear();
        _events.Clear();
    }

    /// <summary>
    /// Sends a watcher the events of its group from one on, in one response or in fragments. They end before
    /// <paramref name="end"/>, because a response with several revisions has a limit. If the watcher's stream has no
    /// room, returns false and sends nothing; the end is then the first event that the watcher misses.
    /// </summary>
    /// <remarks>
    /// Some clients resume after the header's revision. So that is <paramref name="through"/>, up to which the group's
    /// events are collected, only if the response has them all.
    /// </remarks>
    private bool TryDeliver(Watcher watcher, int first, long through, out int end)
    {
        var stream = watcher.Stream;
        if (stream.Backlog?.HasRoomFor(watcher) == false)
        {
            end = _bodies.NextPassing(first, watcher.Filters);
            return end == watcher.Group.Events.Count;
        }

        Times.BeginResponse();
        Span<byte> head = stackalloc byte[WatchResponseHead.EventHeadBytesMax];
        head = head[.._head.Write(head, through, Term, watcher.Id, fragment: false)];
        var bytesMax = watcher.Fragment
            ? Math.Min(_options.FragmentLimitBytes - head.Length - 1, _options.ResponseBytesMax)
            : _options.ResponseBytesMax;
        ref readonly var body = ref _bodies.Get(watcher, first, bytesMax);
        end = body.End;
        if (end < watcher.Group.Events.Count)
        {
            // A lower revision takes no more bytes.
            through = _events[watcher.Group.Events[end]].Main - 1;
            head = head[.._head.Write(head, through, Term, watcher.Id, fragment: false)];
        }

        if (body.Whole is { } whole)
        {
            _sender.SendEvents(watcher, head, whole, _events[watcher.Group.Events[first]].Main);
        }
        else if (body.Fragments is { } fragments)
        {
            var marked = new byte[WatchResponseHead.EventHeadBytesMax];
            var length = _head.Write(marked, through, Term, watcher.Id, fragment: true);
            _sender.SendFragments(
                watcher, marked.AsSpan(0, length), head, fragments, _events[watcher.Group.Events[first]].Main);
        }
        else
        {
            if (body.Count > 0)
            {
                _overtaxed.Add(watcher);
                end = watcher.Group.Events.Count;
            }

            return true;
        }

        watcher.IsProgressDue = false;
        Times.CountResponse(body.Count);
        Volatile.Write(ref _eventsSent, _eventsSent + body.Count);
        return true;
    }

    // Called after all groups were processed, because it changes their lists.
    private void EndOvertaxed()
    {
        foreach (var watcher in _overtaxed)
        {
            Leave(watcher, HubWatcherState.Ended);
            _sender.Answer(watcher.Stream, _head.Ended(_notified, Term, watcher.Id, TooLongReason));
        }

        _overtaxed.Clear();
    }

    private void NotifyProgress(Watcher watcher)
    {
        var stream = watcher.Stream;
        if (watcher.IsProgressDue
            && watcher.State == HubWatcherState.Synced
            && _notified >= watcher.StartRevision
            && stream.Backlog is not { IsLong: true })
        {
            SendProgress(stream, watcher.Id);
        }

        watcher.IsProgressDue = true;
    }

    private void SendProgress(WatchStream stream, long watchId)
    {
        Span<byte> head = stackalloc byte[WatchResponseHead.EventHeadBytesMax];
        var length = _head.Write(head, _notified, Term, watchId, fragment: false);
        _sender.SendProgress(stream, head[..length]);
    }

    private void ScheduleTick(WatchStream stream, TimeSpan now)
    {
        var tenth = Math.Max(1, (int)Math.Min(_options.ProgressInterval.TotalMilliseconds / 10, int.MaxValue));
        var due = now + _options.ProgressInterval + TimeSpan.FromMilliseconds(_random.Next(tenth));
        stream.NextTick = (due, _ticksScheduled++);
        _ticks.Add(stream);
    }

    private void CancelTick(WatchStream stream)
    {
        if (stream.NextTick is not null)
        {
            _ticks.Remove(stream);
            stream.NextTick = null;
        }
    }

    /// <summary>Makes a synced watcher unsynced, because it may lack events from a revision on.</summary>
    private void Demote(Watcher watcher, long from)
    {
        watcher.Next = Math.Max(watcher.Next, from);
        watcher.Group.Synced.Remove(watcher);
        AddUnsynced(watcher);
    }

    private void AddUnsynced(Watcher watcher)
    {
        watcher.State = HubWatcherState.Unsynced;
        watcher.Group.Unsynced.Add(watcher);
        watcher.Stream.UnsyncedWatchers++;
        watcher.UnsyncedIndex = _unsynced.Count;
        _unsynced.Add(watcher);
        Volatile.Write(ref _slowCount, _unsynced.Count);
    }

    private void RemoveUnsynced(Watcher watcher)
    {
        Invariant.Check(_unsynced[watcher.UnsyncedIndex] == watcher);
        watcher.Group.Unsynced.Remove(watcher);
        watcher.Stream.UnsyncedWatchers--;
        var last = _unsynced[^1];
        _unsynced[watcher.UnsyncedIndex] = last;
        last.UnsyncedIndex = watcher.UnsyncedIndex;
        _unsynced.RemoveAt(_unsynced.Count - 1);
        Volatile.Write(ref _slowCount, _unsynced.Count);
    }
}
