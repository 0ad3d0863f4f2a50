using Netcd.Client;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy;

/// <summary>
/// Finds out whether the members have a leader, for streams that should end instead of waiting for one. It watches a
/// key that nobody writes; without a leader, the members cancel this watch. Source: server/proxy/grpcproxy/leader.go.
/// Unlike there, one member's refusal is not enough, because that member may be cut off from a working cluster.
/// </summary>
internal sealed class LeaderProbe(EtcdClient client, TimeProvider time) : IAsyncDisposable
{
    private const string Key = "__lostleader";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // After one member has reported no leader, all members have this long to report one.
    private static readonly TimeSpan SearchLimit = TimeSpan.FromSeconds(2);

    // The watch starts now. One in the future would block the progress requests of the clients that share its stream.
    private static readonly WatchOptions Options = new() { CreatedNotify = true };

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
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await foreach (var _ in client.WithRequireLeader().Watch.WatchAsync(Key, Options, _stop.Token))
                {
                    Found();
                }
            }
            catch (EtcdException problem) when (problem.Is(EtcdErrors.NoLeader))
            {
                if (await HasAnyMemberALeaderAsync())
                {
                    Found();
                }
                else if (!_stop.IsCancellationRequested)
                {
                    Lose();
                }
            }
            catch (EtcdException problem) when (ImpliesLeader(problem))
            {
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

    // A cluster with authentication rejects the proxy's own watch, but only after it has checked that there is a
    // leader.
    private static bool ImpliesLeader(EtcdException problem) =>
        problem.Is(EtcdErrors.UserEmpty) || problem.Is(EtcdErrors.PermissionDenied);

    private async Task<bool> HasAnyMemberALeaderAsync()
    {
        var endpoints = client.Endpoints;
        if (endpoints.Count == 1)
        {
            return false;
        }

        using var limit = new CancellationTokenSource(SearchLimit, time);
        using var search = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _stop.Token);
        var asked = endpoints.Select(endpoint => WaitForLeaderAsync(endpoint, search.Token)).ToArray();
        await Task.WhenAny(asked);
        await search.CancelAsync();
        return (await Task.WhenAll(asked)).Contains(true);
    }

    // Asks one member until it has a leader. Returns false if the search or the proxy ends first.
    private async Task<bool> WaitForLeaderAsync(string endpoint, CancellationToken search)
    {
        while (!search.IsCancellationRequested)
        {
            try
            {
                var member = client.ForEndpoint(endpoint).WithRequireLeader();
                await using var watcher = await member.Watch.OpenAsync(Key, Options, search);
                return true;
            }
            catch (EtcdException problem) when (ImpliesLeader(problem))
            {
                return true;
            }
            catch (EtcdException)
            {
                await Task.Delay(Pause, time, search).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
            {
                break;
            }
        }

        return false;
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
