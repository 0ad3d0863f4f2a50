using Netcd.Client;

namespace Netcd.Proxy.Leasing;

/// <summary>
/// The session whose lease all owned keys have. It is opened again when it is lost. Source: monitorSession in
/// client/v3/leasing/kv.go. Unlike there, it also ends when the members no longer let the proxy read, as after
/// <c>auth enable</c>, because answers from memory would bypass their checks. Thread safe.
/// </summary>
internal sealed class LeasingSession : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(1);
    private static readonly GetOptions Probe = new() { IsSerializable = true, CountOnly = true };

    private readonly EtcdClient _client;
    private readonly string _prefix;
    private readonly LeasedKeys _keys;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _started = NewSource();
    private readonly Task _run;

    // The lock guards the fields below.
    private EtcdSession? _session;
    private TaskCompletionSource _abandoned = NewSource();

    public LeasingSession(EtcdClient client, string prefix, LeasedKeys keys, TimeProvider time)
    {
        // Fail fast, because disposing a lost session would otherwise wait for a member to revoke its lease.
        _client = client.WithFailFast();
        _prefix = prefix;
        _keys = keys;
        _time = time;
        Stopping = _stop.Token;
        _run = Task.Run(RunAsync);
    }

    /// <summary>Canceled when the proxy stops.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>The lease of the session; 0 while there is no session.</summary>
    public long Lease
    {
        get
        {
            lock (_lock)
            {
                return _session is { Lost.IsCancellationRequested: false } session ? session.Lease : 0;
            }
        }
    }

    /// <summary>
    /// Waits until the first attempt to open a session has ended. Nothing waits for later ones: no lease is granted
    /// while the members are out of space.
    /// </summary>
    public Task WaitStartedAsync(CancellationToken cancellation) => _started.Task.WaitAsync(cancellation);

    /// <summary>Ends the session with this lease, which gives up all of its keys, and opens another one.</summary>
    public void Abandon(long lease)
    {
        lock (_lock)
        {
            if (_session?.Lease == lease)
            {
                _abandoned.TrySetResult();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
        _stop.Dispose();
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await ThrowIfDeniedAsync();
                await using var session = await EtcdSession.OpenAsync(_client, cancellationToken: _stop.Token);
                var abandoned = NewSource();
                lock (_lock)
                {
                    _session = session;
                    _abandoned = abandoned;
                }

                _started.TrySetResult();
                using var ended = CancellationTokenSource.CreateLinkedTokenSource(session.Lost, _stop.Token);
                while (await LastsAsync(abandoned.Task, ended.Token))
                {
                    await ThrowIfDeniedAsync();
                }
            }
            catch (EtcdException)
            {
                // No member answers, there is no leader, or the proxy may not read. Until there is a session, all reads
                // go to the members.
            }
            catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }

            Forget();
            await Task.Delay(Pause, _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Waits for the next check. Returns false if the session has ended before it.
    private async Task<bool> LastsAsync(Task abandoned, CancellationToken ended)
    {
        await abandoned.WaitAsync(ProxyLimits.CacheAgeMax, _time, ended)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !abandoned.IsCompleted && !ended.IsCancellationRequested;
    }

    private async Task ThrowIfDeniedAsync()
    {
        try
        {
            await _client.WithTimeout(ProbeLimit).Kv.GetAsync(_prefix, Probe, _stop.Token);
        }
        catch (EtcdException problem)
            when (!problem.Is(EtcdErrors.UserEmpty) && !problem.Is(EtcdErrors.PermissionDenied))
        {
            // Owned keys are served while the members are away, as long as the lease lasts.
        }
    }

    private void Forget()
    {
        lock (_lock)
        {
            _session = null;
        }

        _keys.Clear();
        _started.TrySetResult();
    }
}
