using Microsoft.Extensions.Logging;
using Netcd.Api.Calls;

namespace Netcd.Api.Health;

/// <summary>
/// Whether clients should use this server. They always should, except during a defragmentation if that was configured.
/// Thread safe. Upstream: server/etcdserver/api/v3rpc/health.go.
/// </summary>
internal sealed class ServiceHealth(bool stopsOnDefragment, ILogger logger)
{
    private readonly Lock _gate = new();

    // Guarded by _gate.
    private readonly HashSet<HealthWatchCall> _watches = [];
    private bool _isServing = true;

    public bool IsServing => Volatile.Read(ref _isServing);

    public void DefragmentStarted()
    {
        if (stopsOnDefragment)
        {
            StructuredLog.Write(
                logger,
                LogLevel.Warning,
                "grpc service status changed",
                ("service", ""),
                ("status", "NOT_SERVING"),
                ("reason", "defrag is active"));
            Set(isServing: false);
        }
    }

    public void DefragmentFinished()
    {
        StructuredLog.Write(
            logger, LogLevel.Information, "grpc service status changed", ("service", ""), ("status", "SERVING"));
        Set(isServing: true);
    }

    /// <summary>Adds a watch. It receives the current status first, and then all changes.</summary>
    public void Add(HealthWatchCall watch)
    {
        lock (_gate)
        {
            _watches.Add(watch);
            watch.Tell(_isServing);
        }
    }

    public void Remove(HealthWatchCall watch)
    {
        lock (_gate)
        {
            _watches.Remove(watch);
        }
    }

    private void Set(bool isServing)
    {
        lock (_gate)
        {
            if (_isServing == isServing)
            {
                return;
            }

            Volatile.Write(ref _isServing, isServing);
            foreach (var watch in _watches)
            {
                watch.Tell(isServing);
            }
        }
    }
}
