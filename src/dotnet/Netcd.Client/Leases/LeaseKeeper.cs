using Netcd.Client.Calls;
using Netcd.Client.Endpoints;
using Netcd.Client.Telemetry;
using Netcd.Grpc.Client;

namespace Netcd.Client.Leases;

/// <summary>
/// Keeps all leases of a client alive over one stream (client/v3/lease.go). There are three loops: the first opens
/// streams and reads answers, the second sends the renewals that are due, and the third ends leases that had no answer
/// for too long. The third loop never waits for a member, because holders must learn in time that their lease may have
/// expired.
/// </summary>
internal sealed class LeaseKeeper : IAsyncDisposable
{
    public const string Path = "/etcdserverpb.Lease/LeaseKeepAlive";

    private const int RenewalsPerTtl = 3;

    // After this share of the TTL without an answer, another member is tried while there is still time.
    private const double StallShare = 0.6;

    // Applies until the first answer returns the lease's TTL.
    private static readonly TimeSpan FirstAnswerLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SendPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SuspectAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReopenPause = TimeSpan.FromMilliseconds(100);

    private readonly RetryingCaller _caller;
    private readonly TimeProvider _time;
    private readonly IClientObserver? _observer;
    private readonly TimeSpan _firstAnswerLimit;
    private readonly Lock _lock = new();
    private readonly Dictionary<long, KeptLease> _leases = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _wake = new(0, 1);

    // The member must have a leader, because a member without one drops renewals silently.
    private readonly CallSettings _settings;
    private Task _receive = Task.CompletedTask;
    private Task _send = Task.CompletedTask;
    private Task _check = Task.CompletedTask;
    private StreamingCall<LeaseKeepAliveResponse>? _stream;
    private volatile EndpointState? _endpoint;
    private bool _isRunning;

    public LeaseKeeper(RetryingCaller caller, EtcdClientOptions options, string? token)
    {
        _settings = new CallSettings { RequireLeader = true, Token = token };
        _caller = caller;
        _time = options.Time;
        _observer = options.Observer;
        _firstAnswerLimit = options.DialTimeout > TimeSpan.Zero
            ? options.DialTimeout + TimeSpan.FromSeconds(1)
            : FirstAnswerLimit;
        if (_firstAnswerLimit < FirstAnswerLimit)
        {
            _firstAnswerLimit = FirstAnswerLimit;
        }
    }

    /// <summary>Whether no lease is being kept alive.</summary>
    public bool IsIdle
    {
        get
        {
            lock (_lock)
            {
                return _leases.Count == 0;
            }
        }
    }

    public TimeProvider Time => _time;

    public LeaseKeepAlive Add(long id)
    {
        var holder = new LeaseKeepAlive(this, id);
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, typeof(EtcdClient));
            if (!_leases.TryGetValue(id, out var lease))
            {
                var now = _time.GetTimestamp();
                _leases[id] = lease = new KeptLease(id)
                {
                    Deadline = After(now, _firstAnswerLimit),
                    RenewAt = now,
                    StalledAt = After(now, _firstAnswerLimit * StallShare),
                };
            }

            // A new holder must not wait a third of the TTL for its first answer.
            lease.RenewAt = Math.Min(lease.RenewAt, _time.GetTimestamp());
            lease.Holders.Add(holder);
            if (!_isRunning)
            {
                _isRunning = true;
                _receive = Task.Run(ReceiveAsync);
                _send = Task.Run(SendAsync);
                _check = Task.Run(CheckAsync);
            }
        }

        Wake();
        return holder;
    }

    public void Remove(LeaseKeepAlive holder)
    {
        lock (_lock)
        {
            if (_leases.TryGetValue(holder.Id, out var lease) && lease.Holders.Remove(holder)
                && lease.Holders.Count == 0)
            {
                _leases.Remove(holder.Id);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _receive.ConfigureAwait(false);
        await _send.ConfigureAwait(false);
        await _check.ConfigureAwait(false);
        List<LeaseKeepAlive> ended;
        lock (_lock)
        {
            ended = [.. _leases.Values.SelectMany(lease => lease.Holders)];
            _leases.Clear();
        }

        ended.ForEach(holder => holder.End());
        _stop.Dispose();
        _wake.Dispose();
    }

    private async Task ReceiveAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var (call, endpoint) = await _caller.OpenAsync(
                    Path, LeaseKeepAliveResponse.Parser, _settings, _stop.Token).ConfigureAwait(false);
                using (call)
                using (endpoint.Abandoned.Register(call.Dispose))
                {
                    try
                    {
                        _endpoint = endpoint;
                        Volatile.Write(ref _stream, call);
                        Wake();
                        await foreach (var answer in call.ReadAllAsync(_stop.Token).ConfigureAwait(false))
                        {
                            _caller.Succeeded(endpoint);
                            Take(answer, call);
                        }
                    }
                    catch (GrpcException problem)
                    {
                        _caller.Ended(endpoint, problem);
                    }
                    catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
                    {
                        // The stream was closed because the member did not answer.
                        _caller.Stalled(endpoint);
                    }
                    finally
                    {
                        Volatile.Write(ref _stream, null);
                    }
                }

                // Streams that nobody needs must not keep an endpoint marked as failed.
                do
                {
                    await Task.Delay(ReopenPause, _time, _stop.Token).ConfigureAwait(false);
                }
                while (IsIdle);
            }
            catch (Exception)
            {
                // Usually no token could be obtained. Only disposing may end this loop, because nothing starts it
                // again. In the meantime, the check loop ends leases that wait for too long.
                if (await StoppedWithinAsync(SendPause).ConfigureAwait(false))
                {
                    return;
                }
            }
        }
    }

    private async Task SendAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                if (Volatile.Read(ref _stream) is { } stream)
                {
                    foreach (var id in Due(stream))
                    {
                        await stream.WriteAsync(new LeaseKeepAliveRequest { ID = id }, _stop.Token)
                            .ConfigureAwait(false);
                    }
                }

                await _wake.WaitAsync(SendPause, _stop.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception problem) when (problem is System.Threading.Channels.ChannelClosedException
                or ObjectDisposedException or OperationCanceledException or GrpcException)
            {
                // The stream ended during the write. The renewals that are due are sent on the next one.
                if (await StoppedWithinAsync(ReopenPause).ConfigureAwait(false))
                {
                    return;
                }
            }
        }
    }

    // Ends leases that had no answer for too long, and closes a stream that stalls. Closing it also ends a blocked
    // write.
    private async Task CheckAsync()
    {
        do
        {
            EndLost();
            if (Volatile.Read(ref _stream) is { } stream && IsStalled())
            {
                stream.Dispose();
            }

            if (_endpoint is { } endpoint && IsOverdue())
            {
                _caller.Monitor.Suspect(endpoint);
            }
        }
        while (!await StoppedWithinAsync(SendPause).ConfigureAwait(false));
    }

    private async Task<bool> StoppedWithinAsync(TimeSpan pause)
    {
        try
        {
            await Task.Delay(pause, _time, _stop.Token).ConfigureAwait(false);
            return false;
        }
        catch (OperationCanceledException)
        {
            return true;
        }
    }

    private void Take(LeaseKeepAliveResponse answer, object stream)
    {
        LeaseKeepAlive[] holders;
        long deadline;
        lock (_lock)
        {
            if (!_leases.TryGetValue(answer.ID, out var lease))
            {
                return;
            }

            // The TTL began at some time after the request was sent. The answer may have been delayed for seconds.
            // Without a request, it is for a former holder of the lease, and of unknown age.
            if (lease.AskedOn != stream || !lease.AskedAt.TryDequeue(out var asked))
            {
                return;
            }

            holders = [.. lease.Holders];
            var ttl = TimeSpan.FromSeconds(answer.TTL);
            lease.Deadline = deadline = After(asked, ttl);
            lease.RenewAt = After(asked, ttl / RenewalsPerTtl);
            lease.StalledAt = After(asked, ttl * StallShare);
            if (answer.TTL <= 0)
            {
                _leases.Remove(answer.ID);
            }
        }

        foreach (var holder in holders)
        {
            if (answer.TTL <= 0)
            {
                Lose(holder);
            }
            else
            {
                holder.Answered(answer, deadline);
            }
        }
    }

    // Returns the leases to renew now. A holder that is added while a request is in flight shares its answer.
    private List<long> Due(object stream)
    {
        var now = _time.GetTimestamp();
        List<long> due = [];
        lock (_lock)
        {
            foreach (var lease in _leases.Values)
            {
                if (lease.RenewAt <= now && (lease.AskedOn != stream || lease.AskAgainAt <= now))
                {
                    if (lease.AskedOn != stream)
                    {
                        lease.AskedAt.Clear();
                    }

                    lease.AskedOn = stream;
                    lease.AskedAt.Enqueue(now);
                    lease.AskAgainAt = After(now, SendPause);
                    due.Add(lease.Id);
                }
            }
        }

        return due;
    }

    private bool IsOverdue()
    {
        lock (_lock)
        {
            return _leases.Values.Any(
                lease => lease.AskedAt.TryPeek(out var asked) && _time.GetElapsedTime(asked) >= SuspectAfter);
        }
    }

    private bool IsStalled()
    {
        var now = _time.GetTimestamp();
        lock (_lock)
        {
            var isStalled = false;
            foreach (var lease in _leases.Values)
            {
                if (lease.StalledAt <= now)
                {
                    // Give the next stream half of the remaining time.
                    isStalled = true;
                    lease.StalledAt = now + ((lease.Deadline - now) / 2);
                }
            }

            return isStalled;
        }
    }

    // A lease without an answer for its whole TTL may have expired.
    private void EndLost()
    {
        var now = _time.GetTimestamp();
        List<LeaseKeepAlive>? ended = null;
        lock (_lock)
        {
            foreach (var lease in _leases.Values.Where(lease => lease.Deadline < now).ToArray())
            {
                _leases.Remove(lease.Id);
                (ended ??= []).AddRange(lease.Holders);
            }
        }

        ended?.ForEach(Lose);
    }

    private void Lose(LeaseKeepAlive holder)
    {
        holder.End();
        _observer?.LeaseLost(holder.Id);
    }

    private void Wake()
    {
        try
        {
            if (_wake.CurrentCount == 0)
            {
                _wake.Release();
            }
        }
        catch (SemaphoreFullException)
        {
            // Another thread has released it in the meantime.
        }
    }

    private long After(long timestamp, TimeSpan span) =>
        timestamp + (long)(span.TotalSeconds * _time.TimestampFrequency);
}
