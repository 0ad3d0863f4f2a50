using Netcd.Base.GoSyntax;
using Netcd.Client.Endpoints;

namespace Netcd.Client.Calls;

/// <summary>
/// Accompanies a call with failover. Every second that the call waits, it has the call's endpoint checked. It cancels
/// the call when no member has reached a quorum for too long, so a call that is merely slow goes on. It counts its own
/// ticks instead of the time, because a process that stands still learns nothing about the cluster.
/// </summary>
internal sealed class QuorumGuard : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly EndpointSet _endpoints;
    private readonly EndpointMonitor _monitor;
    private readonly string? _only;
    private readonly TimeSpan? _limit;
    private readonly CancellationTokenSource _call;
    private volatile EndpointState? _endpoint;

    // Guards the fields below.
    private readonly Lock _lock = new();
    private readonly ITimer _timer;
    private long? _confirmations;
    private TimeSpan _waited;
    private bool _isOver;

    /// <summary>Dispose it before the source that cancels the call.</summary>
    public QuorumGuard(
        EtcdClientOptions options, EndpointSet endpoints, EndpointMonitor monitor, CallSettings settings,
        CancellationTokenSource call)
    {
        (_endpoints, _monitor, _only, _call) = (endpoints, monitor, settings.Endpoint, call);
        var limit = settings.Failover?.QuorumTimeout ?? (settings.Timeout is null ? options.ConnectTimeout : null);
        _limit = limit is { } some && TimeLimits.IsLimit(some) ? some : null;
        lock (_lock)
        {
            _timer = options.Time.CreateTimer(
                static self => ((QuorumGuard)self!).Look(), this, Tick, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>The error of the call, once this has canceled it.</summary>
    public EtcdException? Failure { get; private set; }

    /// <summary>Names the endpoint of the current attempt.</summary>
    public void Attempt(EndpointState endpoint) => _endpoint = endpoint;

    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            _timer.Dispose();
        }
    }

    private void Look()
    {
        lock (_lock)
        {
            if (_isOver)
            {
                return;
            }

            var confirmations = _endpoints.Confirmations(_only);
            _waited = confirmations == (_confirmations ?? confirmations) ? _waited + Tick : TimeSpan.Zero;
            _confirmations = confirmations;

            // The first tick starts a check, which asks the other members at the second.
            if (_limit is { } limit && _waited >= limit && _waited > 2 * Tick)
            {
                Failure = _endpoints.IsConnected(_only)
                    ? new EtcdException(
                        StatusCode.Unavailable, $"no member has reached a quorum for {GoDuration.Format(limit)}")
                    : OutageLimit.FailureOf(_endpoints, _only, limit);

                // The callbacks run on another thread, outside the lock.
                _ = _call.CancelAsync();
                return;
            }

            _monitor.Check(_endpoint ?? _endpoints.LastProblem(_only).State);
            _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }
    }
}
