using Netcd.Client;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy;

/// <summary>
/// Finds out whether the members have a leader, for streams that should end instead of waiting for one. It watches a
/// key that nobody writes; without a leader, the members cancel this watch. Source: server/proxy/grpcproxy/leader.go.
/// </summary>
internal sealed class LeaderProbe(EtcdClient client, TimeProvider time) : IAsyncDisposable
{
    private const string Key = "__lostleader";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();

    // Canceled while there is no leader. Until something else is known, there is assumed to be one. Guarded by _lock.
    private CancellationTokenSource _lost = new();
    private Task? _run;

    /// <summary>Ends a stream when the leader is lost, or at once if there is none.</summary>
    public void EndWhenLost(CallOutput output, CancellationToken streamOver)
    {
        CancellationToken lost;
        lock (_lock)
        {
            _run ??= Task.Run(RunAsync, CancellationToken.None);
            lost = _lost.Token;
        }

        var registration = lost.Register(() => output.Finish(CallStatus.NoLeader));
        streamOver.Register(() => registration.Dispose());
    }

    /// <summary>Called after an operation that only a leader can do.</summary>
    public void Found()
    {
        lock (_lock)
        {
            if (_lost.IsCancellationRequested)
            {
                _lost = new CancellationTokenSource();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task? run;
        lock (_lock)
        {
            run = _run;
        }

        if (run is not null)
        {
            await run;
        }

        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        var options = new WatchOptions { StartRevision = long.MaxValue - 2, CreatedNotify = true };
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await foreach (var _ in client.WithRequireLeader().Watch.WatchAsync(Key, options, _stop.Token))
                {
                    Found();
                }
            }
            catch (EtcdException problem) when (problem.Is(EtcdErrors.NoLeader))
            {
                Lose();
            }
            catch (EtcdException problem)
                when (problem.Is(EtcdErrors.UserEmpty) || problem.Is(EtcdErrors.PermissionDenied))
            {
                // A cluster with authentication rejects the proxy's own watch, but only after it has checked that there
                // is a leader.
                Found();
            }
            catch (EtcdException)
            {
                // The error does not say whether there is a leader.
            }
            catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }

            await Task.Delay(Pause, time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Lose()
    {
        CancellationTokenSource lost;
        lock (_lock)
        {
            lost = _lost;
        }

        lost.Cancel();
    }
}
