using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Watch;

/// <summary>
/// The ranges that are watched through this proxy (server/proxy/grpcproxy/watch_ranges.go). Thread safe.
/// </summary>
/// <param name="client">The members' client, within the proxy's namespace.</param>
/// <param name="metrics">The proxy's metrics.</param>
/// <param name="time">The clock.</param>
internal sealed class ProxyWatchHub(EtcdClient client, ProxyMetrics metrics, TimeProvider time)
{
    // A range removes itself with its last watcher. No lock covers all ranges, because a range with many watchers holds
    // its own lock for long. Watchers that require a leader have their own watches, which leave a member without one.
    private readonly ConcurrentDictionary<(KeyInterval Interval, bool RequiresLeader), RangeWatch> _ranges = [];

    /// <summary>The number of ranges that have watchers.</summary>
    public int Count => _ranges.Count;

    public void Add(ProxyWatcher watcher)
    {
        // The loop repeats if the range loses its last watcher in between.
        RangeWatch range;
        do
        {
            range = _ranges.GetOrAdd(KeyOf(watcher), static (key, hub) => hub.NewRange(key), this);
        }
        while (!range.TryAdd(watcher));
    }

    public void Remove(ProxyWatcher watcher)
    {
        if (RangeOf(watcher) is { } range)
        {
            range.Remove(watcher);
        }
        else
        {
            watcher.IsOver = true;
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

    private static (KeyInterval, bool) KeyOf(ProxyWatcher watcher) => (watcher.Interval, watcher.Caller.RequiresLeader);

    private RangeWatch? RangeOf(ProxyWatcher watcher) => _ranges.GetValueOrDefault(KeyOf(watcher));

    private RangeWatch NewRange((KeyInterval, bool) key) =>
        new(client, metrics, time, range => _ranges.TryRemove(KeyValuePair.Create(key, range)));
}
