namespace Netcd.Store.Watch;

/// <summary>
/// One Watch call: the watchers that share a sink. Thread safe. The hub's notifier carries out requests in the order of
/// the calls; their answers go through the sink in the same order, together with the events.
/// </summary>
public sealed class WatchStream
{
    private readonly WatchHub _hub;
    private int _waiting;
    private long _cancels;
    private int _watchersMost;

    internal WatchStream(WatchHub hub, IWatchSink sink)
    {
        _hub = hub;
        Sink = sink;
    }

    /// <summary>
    /// Number of requests that wait for the notifier, plus the answers that wait for the sink. Thread safe. The caller
    /// that passes on requests ends a stream that has too many.
    /// </summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>
    /// Number of waiting messages that the caller allows beyond its limit, because a client may cancel all its watchers
    /// at once. Thread safe.
    /// </summary>
    public int Allowance => (int)Math.Min(Volatile.Read(ref _cancels), Volatile.Read(ref _watchersMost));

    // Only the notifier uses everything below.
    internal IWatchSink Sink { get; }

    internal Dictionary<long, Watcher> Watchers { get; } = [];

    internal bool IsClosed { get; set; }

    /// <summary>
    /// Messages that must be sent before any other; null until the sink refuses one for the first time. Invariant:
    /// while it has messages, the sink has refused one and its call back has not been handled.
    /// </summary>
    internal WatchBacklog? Backlog { get; set; }

    /// <summary>Number of messages that must have left the backlog before its watchers read more history.</summary>
    internal long CatchUpPosition { get; set; }

    internal int UnsyncedWatchers { get; set; }

    /// <summary>Number of watchers that the hub has ended, and that the client has not cancelled yet.</summary>
    internal int EndedWatchers { get; set; }

    /// <summary>Start revision and id of the watchers that began in the future; null until there is one.</summary>
    internal SortedSet<(long Revision, long Id)>? LateStarts { get; set; }

    /// <summary>Whether a progress request waits until the watchers have caught up.</summary>
    internal bool IsProgressOwed { get; set; }

    internal long NextWatchId { get; set; }

    /// <summary>Number of watchers that want progress notifications.</summary>
    internal int ProgressWatchers { get; set; }

    /// <summary>When the next progress tick is due, and its unique number; null if there is none.</summary>
    internal (TimeSpan Due, long Number)? NextTick { get; set; }

    /// <summary>
    /// Creates a watcher. The answer (created, or created and canceled with a reason) goes to the sink before any of
    /// its events.
    /// </summary>
    public void Create(in WatchRequest request) => Ask(new NotifierCommand(WatchCommandKind.Create, this)
    {
        WatchId = request.WatchId,
        Key = request.Key.IsEmpty ? [0] : request.Key.ToArray(),
        RangeEnd = request.RangeEnd.ToArray(),
        StartRevision = request.StartRevision,
        Filters = request.Filters,
        PrevKv = request.PrevKv,
        ProgressNotify = request.ProgressNotify,
        Fragment = request.Fragment,
    });

    /// <summary>
    /// Answers a create request that the caller refuses (permission, auth), with watch id -1 and this reason.
    /// </summary>
    public void Refuse(string reason) =>
        Ask(new NotifierCommand(WatchCommandKind.Refuse, this) { Reason = reason });

    /// <summary>Cancels a watcher; an unknown id gets no answer, as in etcd.</summary>
    public void Cancel(long watchId)
    {
        Interlocked.Increment(ref _cancels);
        Ask(new NotifierCommand(WatchCommandKind.Cancel, this) { WatchId = watchId });
    }

    /// <summary>
    /// WatchProgressRequest: answered with watch id -1 as soon as no watcher is behind. As in etcd, it is dropped if
    /// there is no watcher, or one that has ended or starts in the future.
    /// </summary>
    public void RequestProgress() => Ask(new NotifierCommand(WatchCommandKind.RequestProgress, this));

    /// <summary>Reports that the sink has room again after it refused a write.</summary>
    public void OnWritable() => _hub.Post(new NotifierCommand(WatchCommandKind.Writable, this));

    /// <summary>Ends all watchers. The sink may get messages until the notifier has handled this.</summary>
    public void Close() => _hub.Post(new NotifierCommand(WatchCommandKind.Close, this));

    /// <summary>Notifier: changes the number of waiting messages.</summary>
    internal void AddWaiting(int change) => Interlocked.Add(ref _waiting, change);

    /// <summary>Notifier: adds a watcher.</summary>
    internal void Add(Watcher watcher)
    {
        Watchers.Add(watcher.Id, watcher);
        Volatile.Write(ref _watchersMost, Math.Max(_watchersMost, Watchers.Count));
    }

    private void Ask(NotifierCommand request)
    {
        AddWaiting(1);
        _hub.Post(request);
    }
}
