namespace Netcd.Daemon.Discovery;

/// <summary>
/// The pauses after failed requests to a discovery service. As in etcd, each is twice as long as the previous one.
/// </summary>
internal sealed class Backoff(TimeProvider time, ILogger logger)
{
    private const int DoublingsMax = 8;

    private int _failures;

    /// <summary>Makes the next pause short again, because a request has succeeded.</summary>
    public void Reset() => _failures = 0;

    public Task PauseAsync(string step, CancellationToken cancellation)
    {
        _failures = Math.Min(_failures + 1, DoublingsMax);
        var pause = TimeSpan.FromSeconds(1 << _failures);
        DiscoveryLog.RetryingDiscovery(logger, step, pause);
        return Task.Delay(pause, time, cancellation);
    }
}
