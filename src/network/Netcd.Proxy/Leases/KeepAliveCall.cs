using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Leases;

/// <summary>
/// A LeaseKeepAlive call. The proxy renews each lease at its own interval, as long as the client sends requests for it
/// within the lease's TTL. A request brings the next renewal forward, which answers all requests that wait. Answers to
/// a client that does not read are held back, but the renewals continue until the TTL has passed. A client that closes
/// its side gets its remaining answers, and then the status OK, as from a member.
/// </summary>
/// <remarks>If a renewal is older than a request, its answer has a TTL that is that much shorter.</remarks>
/// <param name="client">The members' client with the caller's metadata.</param>
/// <param name="output">Receives the answers.</param>
/// <param name="time">The clock.</param>
/// <param name="over">Canceled when the call has ended.</param>
internal sealed class KeepAliveCall(
    EtcdClient client, CallOutput output, TimeProvider time, CancellationTokenSource over) : IStreamCall
{
    // Timers refuse to wait for more than 49 days. To stop renewing sooner than that does a longer lease no harm.
    private const long UnaskedSecondsMax = 24 * 60 * 60;

    private static readonly MessageParser<LeaseKeepAliveRequest> Requests =
        LeaseKeepAliveRequest.Parser.WithDiscardUnknownFields(true);

    private readonly Lock _lock = new();

    // The lock guards the fields below.
    private readonly Dictionary<long, Asked> _leases = [];
    private long _unanswered;
    private bool _isHalfClosed;

    // Completes when the client has room again. Answers for missing leases wait for that.
    private TaskCompletionSource? _room;

    // Those answers wait in a line, so that room wakes only one of them.
    private Task _lastGone = Task.CompletedTask;

    public void OnMessage(ReadOnlySpan<byte> message)
    {
        output.Received();
        LeaseKeepAliveRequest request;
        try
        {
            request = Requests.ParseFrom(message);
        }
        catch (InvalidProtocolBufferException problem)
        {
            output.Finish(GrpcErrors.StreamUnmarshal(new ProtoException(problem.Message)));
            return;
        }

        lock (_lock)
        {
            _unanswered++;
            if (_leases.TryGetValue(request.ID, out var asked))
            {
                (asked.Count, asked.LastAt) = (asked.Count + 1, time.GetTimestamp());
                if (asked.Count == 1)
                {
                    _ = HurryAsync(request.ID);
                }

                return;
            }

            if (_leases.Count >= ProxyLimits.LeasesPerStreamMax)
            {
                output.Finish(CallStatus.TooManyRequests);
                return;
            }

            _leases[request.ID] = asked = new Asked { Count = 1, LastAt = time.GetTimestamp() };
            _ = KeepAsync(request.ID, asked);
        }
    }

    public void OnHalfClose()
    {
        lock (_lock)
        {
            _isHalfClosed = true;
        }

        FinishIfAnswered();
    }

    public void OnWritable()
    {
        // For a lease that exists, the next renewal answers the requests that wait.
        lock (_lock)
        {
            _room?.TrySetResult();
            _room = null;
        }
    }

    public void OnClosed(StreamCloseReason reason)
    {
        output.Closed(reason);

        // Each lease has a callback, so they must not run on the socket thread.
        _ = over.CancelAsync();
    }

    private async Task KeepAsync(long id, Asked asked)
    {
        try
        {
            await Task.Yield();
            while (await RenewAsync(id, asked) && !await AnswerGoneAsync(id, asked))
            {
                // Another request has come meanwhile, and the lease may have been granted again.
            }
        }
        catch (OperationCanceledException)
        {
            // The client has canceled the call.
        }
        catch (Exception problem) when (problem is EtcdException or ObjectDisposedException)
        {
            output.Finish(CallStatus.Canceled);
        }
    }

    // The members' client renews a lease at once when it gets another holder, but at most twice a second.
    private async Task HurryAsync(long id)
    {
        await Task.Yield();
        try
        {
            await client.Leases.KeepAlive(id).DisposeAsync();
        }
        catch (ObjectDisposedException)
        {
            output.Finish(CallStatus.Canceled);
        }
    }

    private void FinishIfAnswered()
    {
        lock (_lock)
        {
            if (!_isHalfClosed || _unanswered > 0)
            {
                return;
            }
        }

        output.Finish(Status.OK);
    }

    // Returns false if the client no longer needs the lease, and true if the renewals end with requests unanswered.
    private async Task<bool> RenewAsync(long id, Asked asked)
    {
        await using var keepAlive = client.Leases.KeepAlive(id);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(over.Token);
        var answers = keepAlive.ReadAllAsync(stop.Token).GetAsyncEnumerator(stop.Token);
        var next = answers.MoveNextAsync().AsTask();
        try
        {
            // The limit counts from the last request that was answered, not from the last renewal.
            var limit = Timeout.InfiniteTimeSpan;
            var answered = 0L;
            while (true)
            {
                if (limit != Timeout.InfiniteTimeSpan
                    && !await EndsWithinAsync(next, limit - time.GetElapsedTime(answered)))
                {
                    // The client has sent no request for the lease during its whole TTL, so it no longer needs it.
                    if (TryForget(id, asked))
                    {
                        return false;
                    }

                    // A client that neither reads nor sends must not keep its lease.
                    if (time.GetElapsedTime(Waiting(asked).LastAt) >= limit)
                    {
                        return true;
                    }

                    limit = Timeout.InfiniteTimeSpan;
                    continue;
                }

                if (!await next)
                {
                    return true;
                }

                var answer = answers.Current;
                next = answers.MoveNextAsync().AsTask();
                var (waiting, lastAt) = Waiting(asked);
                var sent = Answer(asked, waiting, CountedFrom(lastAt, answer, keepAlive.TimeLeft));
                if (sent == waiting && Waiting(asked).Count > 0)
                {
                    _ = HurryAsync(id);
                }

                if (sent > 0 || (waiting > 0 && limit == Timeout.InfiniteTimeSpan))
                {
                    limit = TimeSpan.FromSeconds(Math.Min(answer.TTL, UnaskedSecondsMax));
                    answered = time.GetTimestamp();
                }
            }
        }
        finally
        {
            // An enumerator must not be disposed while it is waiting for the next element.
            await stop.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await answers.DisposeAsync();
        }
    }

    private async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        try
        {
            await task.WaitAsync(limit > TimeSpan.Zero ? limit : TimeSpan.Zero, time, over.Token);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private bool TryForget(long id, Asked asked)
    {
        lock (_lock)
        {
            return asked.Count == 0 && _leases.Remove(id);
        }
    }

    private (int Count, long LastAt) Waiting(Asked asked)
    {
        lock (_lock)
        {
            return (asked.Count, asked.LastAt);
        }
    }

    // A client counts the TTL from its request, but a renewal that was delayed may be older than that.
    private LeaseKeepAliveResponse CountedFrom(long requestedAt, LeaseKeepAliveResponse answer, TimeSpan left)
    {
        var early = (long)(answer.TTL - (left + time.GetElapsedTime(requestedAt)).TotalSeconds);
        return early > 0 ? new LeaseKeepAliveResponse(answer) { TTL = Math.Max(1, answer.TTL - early) } : answer;
    }

    // Returns how many of the waiting requests the client had room for.
    private int Answer(Asked asked, int waiting, LeaseKeepAliveResponse answer)
    {
        // Write without the lock, because the socket thread needs it, and the client decides how many requests wait.
        var message = answer.ToByteArray();
        var sent = 0;
        while (sent < waiting && output.TryWrite(message))
        {
            sent++;
        }

        lock (_lock)
        {
            asked.Count -= sent;
            _unanswered -= sent;
        }

        FinishIfAnswered();
        return sent;
    }

    // The lease has expired, no member has answered for too long, or the client does not read. Sends the client the
    // members' answer for the lease. Returns false if requests still wait.
    private async Task<bool> AnswerGoneAsync(long id, Asked asked)
    {
        if (TryForget(id, asked))
        {
            return true;
        }

        var waiting = Waiting(asked).Count;
        var left = await client.Leases.TimeToLiveAsync(id, cancellationToken: over.Token);
        var answer = new LeaseKeepAliveResponse { Header = left.Header, ID = left.ID, TTL = left.TTL };
        Task sending;
        lock (_lock)
        {
            sending = _lastGone = SendAfterAsync(_lastGone, asked, waiting, answer);
        }

        await sending;
        return TryForget(id, asked);
    }

    private async Task SendAfterAsync(Task earlier, Asked asked, int waiting, LeaseKeepAliveResponse answer)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (true)
        {
            // The task exists before the write, so that room which comes right after a refusal is noticed.
            Task room;
            lock (_lock)
            {
                room = (_room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            waiting -= Answer(asked, waiting, answer);
            if (waiting == 0)
            {
                return;
            }

            await room.WaitAsync(over.Token);
        }
    }

    /// <summary>The number of unanswered requests for a lease. Guarded by the call's lock.</summary>
    private sealed class Asked
    {
        public int Count { get; set; }

        /// <summary>The timestamp of the last request.</summary>
        public long LastAt { get; set; }
    }
}
