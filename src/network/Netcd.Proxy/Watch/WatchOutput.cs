using Google.Protobuf;
using Netcd.Base.Buffers;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Watch;

/// <summary>
/// The response side of a watch stream. Responses for which the call has no room wait in a queue. If that is full,
/// events are not stored. Instead, their watchers are set aside, so that a slow client delays only itself. Thread safe.
/// </summary>
/// <param name="output">The response side of the call.</param>
internal sealed class WatchOutput(CallOutput output)
{
    private const long AllWatchers = -1;
    private const int ProgressWaitingMax = 8 * 1024;

    private readonly Lock _lock = new();

    // The lock guards these fields.
    private readonly Queue<(byte[] Head, SharedBytes? Events, bool IsAnswer)> _waiting = [];
    private List<ProxyWatcher> _aside = [];
    private long _waitingBytes;
    private int _waitingResponses;

    // Answers to create requests. Other short responses need no limit: the number of watchers bounds them.
    private int _waitingAnswers;

    // The highest revision of an event or a progress notification so far.
    private long _toldRevision;

    /// <summary>Called by any thread when a watcher has received a progress notification.</summary>
    public Action? Progressed { get; init; }

    /// <summary>Number of responses with events that may wait.</summary>
    public int ResponsesMax { get; init; } = ProxyLimits.WatchResponsesMax;

    /// <summary>
    /// Sends a response with events up to a revision, and takes over their reference. Returns false if there is no
    /// room. The watcher is then set aside until <see cref="TakeAside"/> returns it.
    /// </summary>
    public bool TrySend(ProxyWatcher watcher, byte[] head, SharedBytes events, long revision)
    {
        lock (_lock)
        {
            if (_waiting.Count == 0 && output.TryWrite(head, events.AddReference()))
            {
                events.Release();
            }
            else if (_waitingResponses < ResponsesMax && _waitingBytes < ProxyLimits.WatchBytesMax)
            {
                _waiting.Enqueue((head, events, false));
                _waitingResponses++;
                _waitingBytes += events.Length;
            }
            else
            {
                // Room that becomes available from now on is noticed, because that needs this lock.
                events.Release();
                _aside.Add(watcher);
                return false;
            }

            Told(watcher, revision);
            return true;
        }
    }

    /// <summary>Sends the answer to a create request, now or as soon as there is room.</summary>
    public void Post(byte[] answer)
    {
        lock (_lock)
        {
            PostLocked(answer, isAnswer: true);
        }
    }

    /// <summary>Sends the response that cancels a watcher, unless it already got one.</summary>
    /// <param name="watcher">The watcher.</param>
    /// <param name="answer">The response.</param>
    /// <param name="isRefusal">Whether it also answers the create request.</param>
    public void PostEnd(ProxyWatcher watcher, byte[] answer, bool isRefusal = false)
    {
        lock (_lock)
        {
            if (!watcher.IsEndTold)
            {
                watcher.IsEndTold = true;
                PostLocked(answer, isRefusal);
            }
        }
    }

    /// <summary>Whether the response that cancels a watcher is sent or queued.</summary>
    public bool IsEnded(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            return watcher.IsEndTold;
        }
    }

    /// <summary>Sends a periodic progress notification, unless too many responses wait.</summary>
    public void PostProgress(ProxyWatcher watcher, byte[] notification, long revision)
    {
        lock (_lock)
        {
            if (_waiting.Count < ProxyLimits.WatchResponsesMax)
            {
                PostLocked(notification);
                Told(watcher, revision);
            }
        }
    }

    /// <summary>
    /// Answers a progress request. Returns false if a watcher still waits for its <see cref="ProxyWatcher.Progress"/>,
    /// or if the client has too much to read.
    /// </summary>
    /// <remarks>
    /// The members send one answer for the whole stream. Here each range has its own task, so one watcher may have had
    /// an event beyond the progress of another. One revision would then be too low for the first or too high for the
    /// second, and each watcher gets its own answer.
    /// </remarks>
    public bool TryAnswerProgress(IReadOnlyCollection<ProxyWatcher> watchers)
    {
        lock (_lock)
        {
            // Otherwise a client that does not read could make the queue grow with each request.
            if (_waiting.Count > 0 && _waiting.Count + watchers.Count > ProgressWaitingMax)
            {
                return false;
            }

            var known = new List<(ProxyWatcher Watcher, ResponseHeader Header)>();
            foreach (var watcher in watchers.Where(static watcher => !watcher.IsEndTold))
            {
                if (watcher.Progress?.Clone() is not { } header)
                {
                    return false;
                }

                header.Revision = Math.Max(header.Revision, watcher.ToldRevision);
                known.Add((watcher, header));
            }

            if (known.Count > 0)
            {
                AnswerProgress(known);
            }

            return true;
        }
    }

    /// <summary>
    /// Sends the waiting responses, because there is room again. Returns true if watchers may be taken back.
    /// </summary>
    public bool SendWaiting()
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out var response))
            {
                if (!output.TryWrite(response.Head, response.Events?.AddReference()))
                {
                    break;
                }

                _waitingAnswers -= response.IsAnswer ? 1 : 0;
                if (_waiting.Dequeue().Events is { } events)
                {
                    _waitingResponses--;
                    _waitingBytes -= events.Length;
                    events.Release();
                }
            }

            return _aside.Count > 0
                && _waitingResponses <= ResponsesMax / 2 && _waitingBytes <= ProxyLimits.WatchBytesMax / 2;
        }
    }

    /// <summary>Returns the watchers that were set aside, and clears the list.</summary>
    public List<ProxyWatcher> TakeAside()
    {
        lock (_lock)
        {
            var aside = _aside;
            _aside = [];
            return aside;
        }
    }

    private void AnswerProgress(List<(ProxyWatcher Watcher, ResponseHeader Header)> known)
    {
        var least = known.MinBy(static one => one.Header.Revision).Header;
        var isCommon = least.Revision >= _toldRevision
            && known.TrueForAll(one => one.Watcher.ToldRevision <= least.Revision);
        if (isCommon)
        {
            PostLocked(new WatchResponse { Header = least, WatchId = AllWatchers }.ToByteArray());
        }

        foreach (var (watcher, header) in known)
        {
            if (!isCommon)
            {
                PostLocked(new WatchResponse { Header = header, WatchId = watcher.Id }.ToByteArray());
            }

            Told(watcher, isCommon ? least.Revision : header.Revision);
        }
    }

    private void Told(ProxyWatcher watcher, long revision)
    {
        watcher.ToldRevision = revision;
        _toldRevision = Math.Max(_toldRevision, revision);
    }

    private void PostLocked(byte[] answer, bool isAnswer = false)
    {
        if (_waiting.Count == 0 && output.TryWrite(answer))
        {
            return;
        }

        if (isAnswer && _waitingAnswers >= ProxyLimits.WatchAnswersMax)
        {
            output.Finish(CallStatus.TooManyRequests);
            return;
        }

        _waitingAnswers += isAnswer ? 1 : 0;
        _waiting.Enqueue((answer, null, isAnswer));
    }
}
