using Netcd.Store.Watch.Events;

namespace Netcd.Store.Watch;

/// <summary>
/// The messages of one stream for which its sink has no room yet, in order. They keep the stream's watchers synced
/// while a large event is on its way, so that a compaction does not cancel them. Notifier only.
/// </summary>
/// <remarks>
/// The backlog is limited in bytes too. A watcher without room keeps the revision of its first missed event, and reads
/// history from there. A compaction in between cancels it, so no event is lost in silence.
/// </remarks>
/// <param name="all">The bodies in the backlogs of all streams.</param>
/// <param name="options">The limits.</param>
internal sealed class WatchBacklog(HeldBodies all, WatchHubOptions options)
{
    // A stream may hold this part of its limit even if the backlogs of others have used up the member's.
    private const int OwnShare = 64;

    private readonly Queue<BacklogMessage> _messages = new(0);
    private readonly HeldBodies _bodies = new();

    // The longest response since the backlog was empty. It does not count, or one large revision would fill it.
    private long _longestBytes;

    public int Count => _messages.Count;

    public IEnumerable<BacklogMessage> Messages => _messages;

    /// <summary>The length of the longest response since the backlog was empty.</summary>
    public long LongestBytes => _longestBytes;

    /// <summary>Number of messages that have left the backlog.</summary>
    public long Taken { get; private set; }

    /// <summary>Number of messages that have entered the backlog.</summary>
    public long Added => Taken + _messages.Count;

    /// <summary>Whether more messages than the limit allows would wait after another one.</summary>
    public bool IsLong => _messages.Count > options.BacklogResponsesMax;

    /// <summary>
    /// Whether a watcher may add a response of any length. As in etcd, each watcher may have one beyond the limit on
    /// their number, so that a revision is not read again for each watcher of a slow stream.
    /// </summary>
    public bool HasRoomFor(Watcher watcher)
    {
        if (IsLong && watcher.BacklogPosition > Taken)
        {
            return false;
        }

        var bytes = _bodies.Bytes - _longestBytes;
        return bytes <= options.BacklogBytesMax / OwnShare
            || (bytes < options.BacklogBytesMax && all.Bytes - _longestBytes < options.AllBacklogsBytesMax);
    }

    /// <summary>Adds a message, and takes over the reference to its body.</summary>
    public void Add(BacklogMessage message)
    {
        _messages.Enqueue(message);
        if (message.Body is { } body && _bodies.Add(body))
        {
            all.Add(body);
        }
    }

    /// <summary>Notes that the last messages are a watcher's response, whose events have this length.</summary>
    public void EndResponse(Watcher watcher, long bytes)
    {
        watcher.BacklogPosition = Added;
        _longestBytes = Math.Max(_longestBytes, bytes);
    }

    public bool TryPeek(out BacklogMessage message) => _messages.TryPeek(out message);

    /// <summary>Removes the first message, and releases its body.</summary>
    public void Take()
    {
        Taken++;
        if (_messages.Dequeue().Body is { } body)
        {
            if (_bodies.Remove(body))
            {
                all.Remove(body);
            }

            body.Release();
        }

        if (_messages.Count == 0)
        {
            _longestBytes = 0;
        }
    }
}
