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
/// but the renewals continue until the TTL has passed.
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

    // The leases of the call. Guarded by _lock.
    private readonly Dictionary<long, Asked> _leases = [];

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

    public void OnHalfClose() => output.Finish(CallStatus.Canceled);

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
            var keepAlive = client.Leases.KeepAlive(id);
            await using (keepAlive)
            {
                await RenewAsync(id, asked, keepAlive);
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

    private async Task RenewAsync(long id, Asked asked, LeaseKeepAlive keepAlive)
    {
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
                        return;
                    }

                    limit = Timeout.InfiniteTimeSpan;
                    continue;
                }

                if (!await next)
                {
                    await AnswerGoneAsync(id, asked);
                    return;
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
        }

        return waiting > 0;
    }

    // The lease has expired, or no member has answered for too long. Sends the client the members' answer for the
    // lease.
    private async Task AnswerGoneAsync(long id, Asked asked)
    {
        lock (_lock)
        {
            _leases.Remove(id);
            if (asked.Count == 0)
            {
                return;
            }
        }

        var left = await client.Leases.TimeToLiveAsync(id, cancellationToken: over.Token);
        Answer(asked, new LeaseKeepAliveResponse { Header = left.Header, ID = left.ID, TTL = left.TTL });
    }

    /// <summary>The number of unanswered requests for a lease. Guarded by the call's lock.</summary>
    private sealed class Asked
    {
        public int Count { get; set; }
    }
}
