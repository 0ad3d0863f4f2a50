using Netcd.Base.GoSyntax;
using Netcd.Client.Endpoints;

namespace Netcd.Client.Calls;

/// <summary>
/// Cancels a call when the client has had no connection for <see cref="EtcdClientOptions.ConnectTimeout"/>. It looks
/// at the connections at intervals, so it need not know what the call waits for.
/// </summary>
internal sealed class OutageLimit : IDisposable
{
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(1);

    private readonly EndpointSet _endpoints;
    private readonly string? _only;
    private readonly TimeSpan _limit;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _call;

    // Guards the fields below.
    private readonly Lock _lock = new();
    private readonly ITimer _timer;
    private long? _since;
    private bool _isOver;

    private OutageLimit(
        EndpointSet endpoints, string? only, TimeSpan limit, TimeProvider time, CancellationTokenSource call)
    {
        (_endpoints, _only, _limit, _time, _call) = (endpoints, only, limit, time, call);
        _since = endpoints.IsConnected(only) ? null : time.GetTimestamp();
        lock (_lock)
        {
            _timer = time.CreateTimer(
                static self => ((OutageLimit)self!).Look(), this, NextLook(limit), Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>The error of the call, once this has canceled it.</summary>
    public EtcdException? Failure { get; private set; }

    /// <summary>Returns null if the options set no limit. Dispose the result before the call's source.</summary>
    /// <param name="options">The limit and the clock.</param>
    /// <param name="endpoints">The client's connections.</param>
    /// <param name="only">The only endpoint that the call may use; null for any.</param>
    /// <param name="call">Cancels the call.</param>
    public static OutageLimit? Begin(
        EtcdClientOptions options, EndpointSet endpoints, string? only, CancellationTokenSource call) =>
        options.ConnectTimeout is { } limit && TimeLimits.IsLimit(limit)
            ? new OutageLimit(endpoints, only, limit, options.Time, call)
            : null;

    public static EtcdException FailureOf(EndpointSet endpoints, string? only, TimeSpan limit)
    {
        var (state, problem) = endpoints.LastProblem(only);
        return new EtcdException(
            StatusCode.Unavailable,
            $"no member could be reached for {GoDuration.Format(limit)}: {DialErrors.TextOf(state.Endpoint, problem)}",
            problem);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            _timer.Dispose();
        }
    }

    private static TimeSpan NextLook(TimeSpan left) => left < LongestInterval ? left : LongestInterval;

    private void Look()
    {
        lock (_lock)
        {
            if (_isOver)
            {
                return;
            }

            _since = _endpoints.IsConnected(_only) ? null : _since ?? _time.GetTimestamp();
            var left = _since is { } since ? _limit - _time.GetElapsedTime(since) : _limit;
            if (left > TimeSpan.Zero)
            {
                _timer.Change(NextLook(left), Timeout.InfiniteTimeSpan);
                return;
            }

            Failure = FailureOf(_endpoints, _only, _limit);

            // The callbacks run on another thread, outside the lock.
            _ = _call.CancelAsync();
        }
    }
}
