using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;
using Netcd.Store.Watch.Events;

namespace Netcd.Store.Watch;

/// <summary>
/// Sends the messages of all streams in order: to the sink, or to the stream's backlog until the sink has room. It
/// never drops one, so the caller checks the backlog's limits first. Notifier only.
/// </summary>
internal sealed class WatchSender(WatchHubOptions options)
{
    private readonly HeldSinks _sinks = new();
    private readonly HeldBodies _waiting = new();

    /// <summary>Sends the answer to a request, or the message that ends a watcher.</summary>
    public void Answer(WatchStream stream, byte[] message) => Send(stream, message, null, isAnswer: true);

    public void SendProgress(WatchStream stream, ReadOnlySpan<byte> message) => Send(stream, message, null);

    /// <summary>Sends a response with events. The caller keeps its reference to the body.</summary>
    public void SendEvents(Watcher watcher, ReadOnlySpan<byte> head, SharedBytes body, long revision) =>
        Send(watcher.Stream, head, body, revision)?.EndResponse(watcher, body.Length);

    /// <summary>Does the same for a response in fragments, of which the last has another head.</summary>
    public void SendFragments(
        Watcher watcher, ReadOnlySpan<byte> head, ReadOnlySpan<byte> lastHead, List<SharedBytes> fragments,
        long revision)
    {
        var bytes = 0L;
        WatchBacklog? backlog = null;
        for (var i = 0; i < fragments.Count; i++)
        {
            bytes += fragments[i].Length;
            backlog = Send(watcher.Stream, i < fragments.Count - 1 ? head : lastHead, fragments[i], revision);
        }

        backlog?.EndResponse(watcher, bytes);
    }

    /// <summary>Sends as much of a backlog as the sink accepts.</summary>
    public void Resume(WatchStream stream)
    {
        while (stream.Backlog is { } backlog
            && backlog.TryPeek(out var message)
            && _sinks.TryWrite(stream.Sink, message.Head, message.Body?.AddReference()))
        {
            backlog.Take();
            if (message.IsAnswer)
            {
                stream.AddWaiting(-1);
            }
        }
    }

    /// <inheritdoc cref="HeldSinks.EndRound"/>
    public void SendHeld() => _sinks.EndRound();

    // Returns the backlog if the message waits in it.
    private WatchBacklog? Send(
        WatchStream stream, ReadOnlySpan<byte> head, SharedBytes? body, long revision = 0, bool isAnswer = false)
    {
        Failpoint.Hit("beforeSendWatchResponse");
        if (stream.Backlog is not { Count: > 0 } && _sinks.TryWrite(stream.Sink, head, body?.AddReference()))
        {
            return null;
        }

        if (isAnswer)
        {
            stream.AddWaiting(1);
        }

        stream.Backlog ??= new WatchBacklog(_waiting, options);
        stream.Backlog.Add(new BacklogMessage(head.ToArray(), body?.AddReference(), isAnswer, revision));
        return stream.Backlog;
    }
}
