using Netcd.Client;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Watch;

/// <summary>
/// The ranges that are watched through this proxy (server/proxy/grpcproxy/watch_ranges.go). Thread safe.
/// </summary>
/// <param name="client">The members' client, within the proxy's namespace.</param>
/// <param name="metrics">The proxy's metrics.</param>
internal sealed class ProxyWatchHub(EtcdClient client, ProxyMetrics metrics)
{
    // Always taken before a range's own lock.
    private readonly Lock _lock = new();

    // The watched ranges. Guarded by _lock.
    private readonly Dictionary<KeyInterval, RangeWatch> _ranges = [];

    // Empty ranges are removed when there are this many ranges: twice the number after the last time.
    private int _sweepAt = 64;

    public void Add(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            if (!_ranges.TryGetValue(watcher.Interval, out var range))
            {
                Sweep();
                _ranges[watcher.Interval] = range = new RangeWatch(client, metrics);
            }

            range.Add(watcher);
        }
    }

    public void Remove(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            if (!_ranges.TryGetValue(watcher.Interval, out var range))
            {
                watcher.IsOver = true;
            }
            else
            {
                range.Remove(watcher);
                if (range.IsEmpty)
                {
                    _ranges.Remove(watcher.Interval);
                }
            }
        }
    }

    /// <summary>
    /// Requests a progress notification from the members for the watches that serve some watchers. Each watcher is
    /// notified after it has received all earlier events; see <see cref="ProxyWatcher.Progress"/>.
    /// </summary>
    public async Task RequestProgressAsync(IEnumerable<ProxyWatcher> watchers, CancellationToken cancellation)
    {
        var callers = new HashSet<ForwardedCaller>();
        foreach (var watcher in watchers)
        {
            if (RangeOf(watcher)?.CallerOf(watcher) is { } caller && callers.Add(caller))
            {
                try
                {
                    await caller.View(client).Watch.RequestProgressAsync(cancellation);
                }
                catch (InvalidOperationException problem) when (problem is not ObjectDisposedException)
                {
                    // The broadcast has not opened its watch yet. The call asks again.
                }
            }
        }
    }

    private RangeWatch? RangeOf(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            return _ranges.GetValueOrDefault(watcher.Interval);
        }
    }

    // Removes ranges without watchers, because the members have canceled them or they were set aside.
    private void Sweep()
    {
        if (_ranges.Count < _sweepAt)
        {
            return;
        }

        foreach (var (interval, range) in _ranges.Where(static pair => pair.Value.IsEmpty).ToArray())
        {
            _ranges.Remove(interval);
        }

        _sweepAt = Math.Max(64, _ranges.Count * 2);
    }
}
