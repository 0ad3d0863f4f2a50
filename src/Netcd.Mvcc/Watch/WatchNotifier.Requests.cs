using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Mvcc.Indexing;

namespace Netcd.Mvcc.Watch;

/// <content>Handling of the requests from streams.</content>
internal sealed partial class WatchNotifier
{
    private const string EmptyRangeReason = "mvcc: watcher range is empty";
    private const string DuplicateIdReason = "mvcc: duplicate watch ID provided on the WatchStream";
    private const string TooLongReason = "netcd: the events of one revision exceed the maximum message size";
    private const string CompactedReason = "etcdserver: mvcc: required revision has been compacted";

    /// <summary>Carries out a request. Everything announced must have been notified before.</summary>
    public void Execute(NotifierCommand command)
    {
        if (!command.Stream.IsClosed)
        {
            Execute(command.Stream, command);
        }

        // Do this last, so that the number of waiting messages is never too low: the answer may already be waiting.
        if (command.Kind is WatchCommandKind.Create or WatchCommandKind.Refuse or WatchCommandKind.Cancel
            or WatchCommandKind.RequestProgress)
        {
            command.Stream.AddWaiting(-1);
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
                Answer(stream, _head.Refused(_notified, Term, command.Reason));
                break;
            case WatchCommandKind.Cancel:
                Cancel(stream, command.WatchId);
                break;
            case WatchCommandKind.RequestProgress:
                AnswerProgress(stream);
                break;
            case WatchCommandKind.Writable:
                Unblock(stream);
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
            Answer(stream, _head.Refused(_notified, Term, reason));
            return;
        }

        var group = _groups.GetOrAdd(new RequestedRange(request.Key, request.RangeEnd));
        var watcher = new Watcher(stream, PickId(stream, request.WatchId), group, request);
        stream.Watchers.Add(watcher.Id, watcher);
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

        if (watcher.ProgressNotify)
        {
            stream.ProgressWatchers++;
            if (!stream.IsTickScheduled)
            {
                ScheduleTick(stream, Now);
            }
        }

        Answer(stream, _head.Created(_notified, Term, watcher.Id));
    }

    private void Cancel(WatchStream stream, long watchId)
    {
        if (stream.Watchers.Remove(watchId, out var watcher))
        {
            Forget(watcher);
            Answer(stream, _head.Canceled(_notified, Term, watchId));
        }
    }

    /// <summary>Removes a watcher that its stream no longer has from everything else.</summary>
    private void Forget(Watcher watcher)
    {
        Leave(watcher, HubWatcherState.Canceled);
        watcher.Stream.ProgressWatchers -= watcher.ProgressNotify ? 1 : 0;
        Interlocked.Decrement(ref _watcherCount);
    }

    /// <summary>Removes a watcher from its group.</summary>
    private void Leave(Watcher watcher, HubWatcherState state)
    {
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

    private void AnswerProgress(WatchStream stream)
    {
        if (stream.IsBlocked || stream.Watchers.Count == 0)
        {
            return;
        }

        foreach (var watcher in stream.Watchers.Values)
        {
            if (watcher.State != HubWatcherState.Synced || _notified < watcher.StartRevision)
            {
                return;
            }
        }

        SendProgress(stream, WatchResponseHead.NoWatchId);
    }

    private void Unblock(WatchStream stream)
    {
        stream.IsBlocked = false;
        while (stream.Outbox.TryPeek(out var message))
        {
            if (!_sinks.TryWrite(stream.Sink, message.Head, message.Body?.AddReference()))
            {
                stream.IsBlocked = true;
                return;
            }

            stream.Outbox.Dequeue();
            stream.AddWaiting(-1);
            message.Body?.Release();
        }
    }

    /// <summary>Sends a message that must not be lost, after those that are already waiting.</summary>
    private void Answer(WatchStream stream, byte[] message)
    {
        if (!stream.IsBlocked && _sinks.TryWrite(stream.Sink, message, null))
        {
            return;
        }

        stream.IsBlocked = true;
        Keep(stream, message, null);
    }

    private static void Keep(WatchStream stream, byte[] head, SharedBytes? body)
    {
        stream.AddWaiting(1);
        stream.Outbox.Enqueue((head, body));
    }

    private void CloseStream(WatchStream stream)
    {
        stream.IsClosed = true;
        foreach (var watcher in stream.Watchers.Values)
        {
            Forget(watcher);
        }

        stream.Watchers.Clear();
        while (stream.Outbox.TryDequeue(out var message))
        {
            message.Body?.Release();
        }

        Invariant.Check(_streams.Remove(stream));
        Volatile.Write(ref _streamCount, _streams.Count);
    }
}
