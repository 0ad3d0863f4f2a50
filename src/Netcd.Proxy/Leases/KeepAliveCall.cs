using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Leases;

/// <summary>
/// A LeaseKeepAlive call. The proxy renews each lease at its own interval, as long as the client sends requests for it
/// within the lease's TTL. The next renewal answers the request. Answers to a client that does not read are held back,
/// but the renewals continue until the TTL has passed. A client that closes its side gets its remaining answers without
/// waiting for the interval, and then the status OK, as from a member.
/// </summary>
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

        if (!TryFinish())
        {
            _ = HurryAsync();
        }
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

    // The members' client renews a lease at once when it gets another holder.
    private async Task HurryAsync()
    {
        await Task.Yield();
        long[] waiting;
        lock (_lock)
        {
            waiting = [.. _leases.Where(static one => one.Value.Count > 0).Select(static one => one.Key)];
        }

        try
        {
            foreach (var id in waiting)
            {
                await client.Leases.KeepAlive(id).DisposeAsync();
            }
        }
        catch (ObjectDisposedException)
        {
            output.Finish(CallStatus.Canceled);
        }
    }

    private bool TryFinish()
    {
        lock (_lock)
        {
            if (!_isHalfClosed || _unanswered > 0)
            {
                return false;
            }
        }

        output.Finish(Status.OK);
        return true;
    }

    // Returns true if the lease is gone, and false if the client no longer needs it.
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

                    limit = Timeout.InfiniteTimeSpan;
                    continue;
                }

                if (!await next)
                {
                    return true;
                }

                var answer = answers.Current;
                next = answers.MoveNextAsync().AsTask();
                if (Answer(asked, answer, TimeSpan.FromSeconds(answer.TTL) - keepAlive.TimeLeft).Waiting > 0)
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

    // Returns how many requests were waiting, and how many of them the client had room for.
    private (int Waiting, int Sent) Answer(Asked asked, LeaseKeepAliveResponse answer, TimeSpan age)
    {
        int waiting;
        lock (_lock)
        {
            // A client counts the TTL from its request, but a renewal that was delayed may be older than that.
            waiting = asked.Count;
            if ((long)(age - time.GetElapsedTime(asked.LastAt)).TotalSeconds is > 0 and var early && answer.TTL > 0)
            {
                answer = answer.Clone();
                answer.TTL = Math.Max(1, answer.TTL - early);
            }
        }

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

        TryFinish();
        return (waiting, sent);
    }

    // The lease has expired, or no member has answered for too long. Sends the client the members' answer for the
    // lease. Returns false if requests still wait.
    private async Task<bool> AnswerGoneAsync(long id, Asked asked)
    {
        if (TryForget(id, asked))
        {
            return true;
        }

        var left = await client.Leases.TimeToLiveAsync(id, cancellationToken: over.Token);
        var answer = new LeaseKeepAliveResponse { Header = left.Header, ID = left.ID, TTL = left.TTL };
        Task sending;
        lock (_lock)
        {
            sending = _lastGone = SendAfterAsync(_lastGone, asked, answer);
        }

        await sending;
        return TryForget(id, asked);
    }

    private async Task SendAfterAsync(Task earlier, Asked asked, LeaseKeepAliveResponse answer)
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

            if (Answer(asked, answer, TimeSpan.Zero) is var (waiting, sent) && sent == waiting)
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
