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

    // The pause before a request for a missing lease is answered again, if the client had no room for the answer.
    private static readonly TimeSpan GonePause = TimeSpan.FromMilliseconds(100);

    private static readonly MessageParser<LeaseKeepAliveRequest> Requests =
        LeaseKeepAliveRequest.Parser.WithDiscardUnknownFields(true);

    private readonly Lock _lock = new();

    // The lock guards the fields below.
    private readonly Dictionary<long, Asked> _leases = [];
    private long _unanswered;
    private bool _isHalfClosed;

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
                asked.Count++;
                return;
            }

            if (_leases.Count >= ProxyLimits.LeasesPerStreamMax)
            {
                output.Finish(CallStatus.TooManyRequests);
                return;
            }

            _leases[request.ID] = asked = new Asked { Count = 1 };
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
        // The next renewal answers the requests that wait.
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
                await Task.Delay(GonePause, time, over.Token);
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
                if (Answer(asked, answer))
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

    // Returns false if there was no request to answer.
    private bool Answer(Asked asked, LeaseKeepAliveResponse answer)
    {
        int waiting;
        lock (_lock)
        {
            waiting = asked.Count;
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
        return waiting > 0;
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
        Answer(asked, new LeaseKeepAliveResponse { Header = left.Header, ID = left.ID, TTL = left.TTL });
        return TryForget(id, asked);
    }

    /// <summary>The number of unanswered requests for a lease. Guarded by the call's lock.</summary>
    private sealed class Asked
    {
        public int Count { get; set; }
    }
}
