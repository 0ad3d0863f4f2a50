using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Store.Indexing;

namespace Netcd.Store.Watch;

/// <content>
/// Handling of the requests from streams. A progress request waits for watchers that are behind, where etcd drops it.
/// It is answered only when all watchers of the stream are synced, and behind their events.
/// </content>
internal sealed partial class WatchNotifier
{
    private const string EmptyRangeReason = "mvcc: watcher range is empty";
    private const string DuplicateIdReason = "mvcc: duplicate watch ID provided on the WatchStream";
    private const string TooLongReason = "netcd: the events of one revision exceed the maximum message size";
    private const string CompactedReason = "etcdserver: mvcc: required revision has been compacted";

    /// <summary>Carries out a request. Everything announced must have been notified before.</summary>
    public void Execute(NotifierCommand command)
    {
        Invariant.Check(_collected == 0, $"a request is carried out before revision {_collected} is delivered");
        if (!command.Stream.IsClosed)
        {
            var started = _time.GetTimestamp();
            Execute(command.Stream, command);
            if (command.Kind is WatchCommandKind.Create or WatchCommandKind.Refuse or WatchCommandKind.Cancel)
            {
                Times.ControlSeconds.ObserveSince(_time, started);
            }
        }

        // Do this last, so that the number of waiting messages is never too low: the answer may already be waiting.
        if (command.Kind is WatchCommandKind.Create or WatchCommandKind.Refuse or WatchCommandKind.Cancel
            or WatchCommandKind.RequestProgress)
        {
            command.Stream.AddWaiting(-1);
        }
    }

    /// <summary>Answers the progress requests that had to wait, with one answer for each stream.</summary>
    public void AnswerOwedProgress()
    {
        for (var i = _owedProgress.Count - 1; i >= 0; i--)
        {
            if (TryAnswerProgress(_owedProgress[i]))
            {
                _owedProgress[i].IsProgressOwed = false;
                _owedProgress[i] = _owedProgress[^1];
                _owedProgress.RemoveAt(_owedProgress.Count - 1);
            }
        }
    }

    private void Execute(WatchStream stream, NotifierCommand command)
    {
        switch (command.Kind)
        {
            case WatchCommandKind.Open:
                _streams.Add(stream);
                Volatile.Write(ref _streamCount, _streams.Count);
                break;
            case WatchCommandKind.Create:
                Create(stream, command);
                break;
            case WatchCommandKind.Refuse:
                _sender.Answer(stream, _head.Refused(_notified, Term, command.Reason));
                break;
            case WatchCommandKind.Cancel:
                Cancel(stream, command.WatchId);
                break;
            case WatchCommandKind.RequestProgress:
                if (!stream.IsProgressOwed && !TryAnswerProgress(stream))
                {
                    stream.IsProgressOwed = true;
                    _owedProgress.Add(stream);
                }

                break;
            case WatchCommandKind.Writable:
                _sender.Resume(stream);
                break;
            case WatchCommandKind.Close:
                CloseStream(stream);
                break;
        }
    }

    private static string? WhyRefused(WatchStream stream, NotifierCommand request)
    {
        if (request.StartRevision < 0)
        {
            return CompactedReason;
        }

        if (new RequestedRange(request.Key, request.RangeEnd).IsEmpty)
        {
            return EmptyRangeReason;
        }

        return request.WatchId != 0 && stream.Watchers.ContainsKey(request.WatchId) ? DuplicateIdReason : null;
    }

    private static long PickId(WatchStream stream, long requested)
    {
        if (requested != 0)
        {
            return requested;
        }

        while (stream.Watchers.ContainsKey(stream.NextWatchId))
        {
            stream.NextWatchId++;
        }

        return stream.NextWatchId++;
    }

    private void Create(WatchStream stream, NotifierCommand request)
    {
        if (WhyRefused(stream, request) is { } reason)
        {
            _sender.Answer(stream, _head.Refused(_notified, Term, reason));
            return;
        }

        var group = _groups.GetOrAdd(new RequestedRange(request.Key, request.RangeEnd));
        var watcher = new Watcher(stream, PickId(stream, request.WatchId), group, request);
        stream.Add(watcher);
        Interlocked.Increment(ref _watcherCount);
        if (request.StartRevision == 0 || request.StartRevision > _notified)
        {
            watcher.Next = Math.Max(request.StartRevision, _notified + 1);
            group.Synced.Add(watcher);
        }
        else
        {
            watcher.Next = request.StartRevision;
            AddUnsynced(watcher);
        }

        if (request.StartRevision > _notified)
        {
            (stream.LateStarts ??= []).Add((watcher.StartRevision, watcher.Id));
        }

        if (watcher.ProgressNotify)
        {
            stream.ProgressWatchers++;
            if (stream.NextTick is null)
            {
                ScheduleTick(stream, Now);
            }
        }

        _sender.Answer(stream, _head.Created(_notified, Term, watcher.Id));
    }

    private void Cancel(WatchStream stream, long watchId)
    {
        if (stream.Watchers.Remove(watchId, out var watcher))
        {
            Forget(watcher);
            stream.Watchers.ShrinkIfSparse();
            _sender.Answer(stream, _head.Canceled(_notified, Term, watchId));
        }
    }

    /// <summary>Removes a watcher that its stream no longer has from everything else.</summary>
    private void Forget(Watcher watcher)
    {
        Leave(watcher, HubWatcherState.Canceled);
        watcher.Stream.LateStarts?.Remove((watcher.StartRevision, watcher.Id));
        watcher.Stream.ProgressWatchers -= watcher.ProgressNotify ? 1 : 0;
        Interlocked.Decrement(ref _watcherCount);
    }

    /// <summary>Removes a watcher from its group.</summary>
    private void Leave(Watcher watcher, HubWatcherState state)
    {
        watcher.Stream.EndedWatchers +=
            (state == HubWatcherState.Ended ? 1 : 0) - (watcher.State == HubWatcherState.Ended ? 1 : 0);
        if (watcher.State == HubWatcherState.Synced)
        {
            watcher.Group.Synced.Remove(watcher);
        }
        else if (watcher.State == HubWatcherState.Unsynced)
        {
            RemoveUnsynced(watcher);
        }
        else
        {
            watcher.State = state;
            return;
        }

        watcher.State = state;
        _groups.RemoveIfEmpty(watcher.Group);
    }

    // Returns false if the request must wait until the watchers have caught up, or until the backlog has room.
    private bool TryAnswerProgress(WatchStream stream)
    {
        if (stream.Watchers.Count == 0)
        {
            return true;
        }

        if (stream.UnsyncedWatchers > 0 || stream.Backlog is { IsLong: true })
        {
            return false;
        }

        if (stream.EndedWatchers == 0 && !(stream.LateStarts?.Max.Revision > _notified))
        {
            SendProgress(stream, WatchResponseHead.NoWatchId);
        }

        return true;
    }

    private void CloseStream(WatchStream stream)
    {
        stream.IsClosed = true;
        CancelTick(stream);
        foreach (var watcher in stream.Watchers.Values)
        {
            Forget(watcher);
        }

        stream.Watchers.Clear();
        while (stream.Backlog is { Count: > 0 } backlog)
        {
            backlog.Take();
        }

        Invariant.Check(_streams.Remove(stream));
        _streams.ShrinkIfSparse();
        Volatile.Write(ref _streamCount, _streams.Count);
    }
}
