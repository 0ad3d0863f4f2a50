using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Watch;

/// <summary>
/// All watchers of this member. The applier passes changes to it and continues. One notifier matches the changes with
/// the watchers, encodes each change once and sends it.
/// </summary>
/// <remarks>
/// Three parties use this. The applier (<see cref="Append"/>, <see cref="NotifyUpTo"/>, <see cref="Reset"/>) never
/// waits, and copies only what a watcher may want. Any thread may post requests through streams. The notifier owns
/// everything else. Between its rounds, the applier may do a little of its work: see <see cref="NotifyHere"/>.
/// It then holds the notifier's lock, and stops at the first revision that is not small, where the notifier continues.
/// </remarks>
public sealed class WatchHub : ILoop, IDisposable
{
    // Timers refuse to wait for more than 49 days, but the interval of progress notifications has no limit.
    private static readonly TimeSpan SleepMax = TimeSpan.FromDays(1);

    private readonly IWatchHistory _history;
    private readonly RecentChanges _changes;
    private readonly WatchNotifier _notifier;
    private readonly ConcurrentQueue<NotifierCommand> _commands = new();
    private readonly IRuntime _runtime;
    private readonly ILoopDriver _driver;
    private readonly ITimer _timer;

    // Held by the thread that acts as the notifier.
    private readonly Lock _turn = new();

    // The round that has begun: the revision up to which it notifies, and the commands that follow. Guarded by _turn.
    private (long Revision, int Commands)? _round;
    private Action<Exception> _failed = ExceptionDispatchInfo.Throw;
    private int _isStopped;

    // Written by the applier: the main revision for which the notifier was woken, and that of the last appended change.
    private long _announced;
    private long _appended;
    private ulong _raftTerm;

    // Applier only: what was appended since the last announcement.
    private long _newChanges;
    private long _newBytes;

    public WatchHub(IWatchHistory history, WatchHubOptions options, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        _history = history;
        _runtime = options.Runtime;
        _changes = new RecentChanges(options.RecentBytesMax);
        _notifier = new WatchNotifier(history, options, _changes, time, _turn);
        _driver = _runtime.NewLoop("watch", this, failure => _failed(failure));
        _timer = time.CreateTimer(
            static hub => ((WatchHub)hub!).Wake(), // Always this object.
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>The term of the last applied entry, for response headers. Thread safe.</summary>
    public Term RaftTerm
    {
        get => new(Volatile.Read(ref _raftTerm));
        set => Volatile.Write(ref _raftTerm, value.Value);
    }

    /// <summary>
    /// Number of open streams. The notifier maintains these counts, so a request counts once it is carried out.
    /// </summary>
    public int StreamCount => _notifier.StreamCount;

    /// <summary>Number of watchers in all streams.</summary>
    public int WatcherCount => _notifier.WatcherCount;

    /// <summary>Number of watchers that are behind the store's revision.</summary>
    public int SlowWatcherCount => _notifier.SlowWatcherCount;

    /// <summary>Number of events sent to all watchers since the start.</summary>
    public long EventsSent => _notifier.EventsSent;

    /// <summary>How long the responses take.</summary>
    public WatchTimes Times => _notifier.Times;

    /// <summary>The backlogs of all streams. Only for a caller that runs the notifier's steps.</summary>
    internal IEnumerable<WatchBacklog> Backlogs => _notifier.Backlogs;

    private static int WatchCommandsPerRoundMax => Knob.Of(256, least: 1);

    private static int WatchRevisionsPerStepMax => Knob.Of(16 * 1024, least: 1);

    // The most that the applier matches with the watchers and sends itself.
    private static int WatchChangesHereMax => Knob.Of(8, least: 1);

    private static int WatchBytesHereMax => Knob.Of(64 * 1024, least: 64);

    /// <summary>Opens a stream. Thread safe.</summary>
    public WatchStream OpenStream(IWatchSink sink)
    {
        ArgumentNullException.ThrowIfNull(sink);
        var stream = new WatchStream(this, sink);
        Post(new NotifierCommand(WatchCommandKind.Open, stream));
        return stream;
    }

    /// <summary>
    /// Applier: adds one change, in revision order, before it is visible in the store. The record is copied if anybody
    /// may want it. Watchers are notified after the next <see cref="NotifyUpTo"/> or, if the notifier is awake, once
    /// the change is visible in the store.
    /// </summary>
    /// <param name="revision">The record's revision.</param>
    /// <param name="isTombstone">Whether the key was deleted.</param>
    /// <param name="storedKeyValue">
    /// The stored KeyValue, valid during the call. For a tombstone it only has the key.
    /// </param>
    public void Append(Revision revision, bool isTombstone, ReadOnlySpan<byte> storedKeyValue)
    {
        Invariant.Check(revision.Main >= _appended);
        if (_notifier.WatcherCount == 0)
        {
            _changes.Skip(revision.Main);
        }
        else
        {
            _changes.Append(revision, isTombstone, storedKeyValue);
        }

        _newChanges++;
        _newBytes += storedKeyValue.Length;
        Volatile.Write(ref _appended, revision.Main);
    }

    /// <summary>
    /// Applier: notes that everything up to <paramref name="revision"/> is readable in the store. Called once per
    /// batch, before the answers to those writes are sent, and at startup with the restored revision.
    /// </summary>
    public void NotifyUpTo(long revision)
    {
        if (Announce(revision))
        {
            Wake();
        }
    }

    /// <summary>
    /// Applier: does the same, but sends a few short events on the calling thread. That saves waking the notifier, and
    /// an event leaves in one packet with the answer to its write if both are for the same connection.
    /// </summary>
    public void NotifyHere(long revision)
    {
        // If the notifier is behind, the queue also has earlier changes, of unknown size.
        var isLittle = _newChanges <= WatchChangesHereMax && _newBytes <= WatchBytesHereMax
            && _notifier.Notified >= _announced;
        if (Announce(revision) && !(isLittle && TryNotifyHere()))
        {
            Wake();
        }
    }

    /// <summary>
    /// Whether the synced watchers were notified of every change up to a readable revision. If not, they will be soon.
    /// Thread safe.
    /// </summary>
    public bool HasTold(long revision)
    {
        if (_notifier.Notified >= revision)
        {
            return true;
        }

        Wake();
        return false;
    }

    /// <summary>
    /// Applier: notes the revision of a snapshot before it is visible in the store, like <see cref="Append"/> for a
    /// change. A watch that begins once it is visible starts after it. <see cref="Reset"/> must follow.
    /// </summary>
    public void SkipTo(long revision)
    {
        Invariant.Check(revision >= _appended);
        if (revision < _announced)
        {
            GoBackTo(revision);
        }

        _changes.Skip(revision);
        Volatile.Write(ref _appended, revision);
    }

    /// <summary>
    /// Applier: notes that a snapshot replaced the store. Watchers read the changes that they miss from it.
    /// </summary>
    public void Reset(long revision)
    {
        _changes.Skip(revision);
        NotifyUpTo(revision);
    }

    /// <summary>Describes all streams, between two steps of the notifier. Thread safe, but it may take long.</summary>
    public List<StreamLag> Lags()
    {
        lock (_turn)
        {
            return Volatile.Read(ref _isStopped) == 0 ? [.. _notifier.Lags] : [];
        }
    }

    /// <summary>Starts the notifier's loop.</summary>
    /// <param name="failed">Called when it fails, to stop the member. Without it, the failure ends the process.</param>
    public void Start(Action<Exception>? failed = null)
    {
        _failed = failed ?? _failed;
        _driver.Start();
    }

    /// <summary>
    /// Does some of each kind of work: new changes, requests, ticks, one piece of history. That is a round. It takes
    /// several steps if there are very many changes.
    /// </summary>
    public NextStep Step()
    {
        lock (_turn)
        {
            if (Volatile.Read(ref _isStopped) != 0)
            {
                return NextStep.Ended;
            }

            if (ContinueRound())
            {
                return NextStep.Again;
            }

            if (_notifier.UntilTick is { } wait)
            {
                wait = wait < SleepMax ? wait : SleepMax;
                _timer.Change(wait + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
            }

            return NextStep.Idle;
        }
    }

    /// <summary>Stops the notifier and releases everything.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0)
        {
            return;
        }

        _driver.Join();
        lock (_turn)
        {
            _timer.Dispose();
            _notifier.Close();
        }
    }

    internal void Post(NotifierCommand command)
    {
        _commands.Enqueue(command);
        Wake();
    }

    private void Wake() => _driver.Wake();

    // After a start with a log that has lost its end, the database may be ahead of the leader's snapshot. The member
    // has applied nothing and is not ready, so no client has seen the revisions that it will now apply again.
    private void GoBackTo(long revision)
    {
        lock (_turn)
        {
            _notifier.GoBackTo(revision);
            _round = null;
            Volatile.Write(ref _announced, revision);
        }
    }

    // Returns whether there are watchers.
    private bool Announce(long revision)
    {
        Invariant.Check(revision >= _announced);
        (_newChanges, _newBytes) = (0, 0);

        // A full fence: either the notifier's next round finds this revision or the first watcher is seen here.
        Interlocked.Exchange(ref _announced, revision);
        return _notifier.WatcherCount > 0;
    }

    // Returns false if work remains for the notifier's loop.
    private bool TryNotifyHere()
    {
        if (!_runtime.TriesShortcut() || !_turn.TryEnter())
        {
            return false;
        }

        try
        {
            // The commands of that round would be answered with an older revision than these events have.
            if (_round is not null)
            {
                return false;
            }

            _notifier.Term = RaftTerm;
            var isDone = _notifier.TryNotifyFew(ReadableRevision(), WatchBytesHereMax);
            _notifier.SendHeld();
            return isDone && _notifier.SlowWatcherCount == 0;
        }
        finally
        {
            _turn.Exit();
        }
    }

    // True if there was any work.
    private bool ContinueRound()
    {
        _notifier.Term = RaftTerm;
        if (_round is null)
        {
            // Count the commands first. Everything that their senders saw in the store is then notified before the
            // commands are carried out.
            var count = Math.Min(_commands.Count, WatchCommandsPerRoundMax);
            _round = (ReadableRevision(), count);
        }

        var (revision, commands) = _round.Value;

        // A restore can raise the revision by any number, and the revisions between have no events.
        var left = revision - _notifier.Notified;
        var stride = Math.Min(left, Math.Max(WatchRevisionsPerStepMax, left / 64));
        var worked = _notifier.Notify(_notifier.Notified + stride);
        if (_notifier.Notified < revision)
        {
            _notifier.SendHeld();
            return true;
        }

        for (var i = 0; i < commands && _commands.TryDequeue(out var command); i++)
        {
            _notifier.Execute(command);
            worked = true;
        }

        worked |= _notifier.Tick();

        // Reading history may take a while, so new events leave first.
        _notifier.SendHeld();
        worked |= _notifier.CatchUp();
        _notifier.AnswerOwedProgress();
        _notifier.SendHeld();
        _round = null;
        return worked;
    }

    /// <summary>
    /// The revision that clients may have seen, even in the middle of a batch that is not announced yet. A watch that
    /// begins now must not return it.
    /// </summary>
    private long ReadableRevision()
    {
        var shown = Math.Min(_history.CurrentRevision, Volatile.Read(ref _appended));
        return Math.Max(shown, Volatile.Read(ref _announced));
    }
}
