using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Watch;

/// <summary>
/// All watchers of one range, with the broadcasts that serve them. There are usually few broadcasts, because those that
/// have caught up are merged. Source: server/proxy/grpcproxy/watch_broadcasts.go. Thread safe.
/// </summary>
/// <remarks>
/// A watcher tries only 16 broadcasts for sharing. If it finds none, it gets its own watch at the members.
/// </remarks>
/// <param name="client">The members' client, within the proxy's namespace.</param>
/// <param name="metrics">The proxy's metrics.</param>
/// <param name="time">The clock.</param>
/// <param name="closed">Called once, under the range's lock, when the last watcher has left.</param>
internal sealed class RangeWatch(EtcdClient client, ProxyMetrics metrics, TimeProvider time, Action<RangeWatch> closed)
{
    private readonly Lock _lock = new();

    // The broadcast that last received a response or a watcher comes first. Guarded by _lock, like _isClosed and the
    // state of the broadcasts and of the watchers that have one.
    private readonly LinkedList<Broadcast> _broadcasts = [];
    private bool _isClosed;

    /// <summary>How many broadcasts were tried for joining or merging.</summary>
    public long BroadcastsTried { get; private set; }

    /// <summary>
    /// Assigns a watcher to a broadcast: an existing one that is not ahead of it, or a new one. Returns false if the
    /// range is closed.
    /// </summary>
    public bool TryAdd(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                Place(watcher);
            }

            return !_isClosed;
        }
    }

    /// <summary>Returns the metadata of the broadcast that serves a watcher; null if there is none.</summary>
    public ForwardedCaller? CallerOf(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            return watcher.Source?.Caller;
        }
    }

    /// <summary>Removes a watcher, if it is in the range.</summary>
    public void Remove(ProxyWatcher watcher)
    {
        lock (_lock)
        {
            watcher.IsOver = true;
            if (watcher.Source is { } broadcast)
            {
                Leave(broadcast, watcher);
                StopIfUnheard(broadcast);
                CloseIfEmpty();
            }
        }
    }

    public void Deliver(Broadcast broadcast, WatchResponse answer)
    {
        using var batch = new EventBatch(answer);
        lock (_lock)
        {
            if (broadcast.IsOver)
            {
                return;
            }

            if (broadcast.Receivers.Count > 1)
            {
                metrics.EventsCoalescing.Add(broadcast.Receivers.Count - 1);
            }

            List<ProxyWatcher>? slow = null;
            foreach (var watcher in broadcast.Receivers)
            {
                if (!watcher.TrySend(batch))
                {
                    (slow ??= []).Add(watcher);
                }
            }

            broadcast.Advance(batch);
            MoveToFront(broadcast);
            foreach (var watcher in slow ?? [])
            {
                Leave(broadcast, watcher);
            }

            StopIfUnheard(broadcast);
            Merge(broadcast);
            CloseIfEmpty();
        }
    }

    /// <summary>
    /// Ends a broadcast whose watch the members have canceled. Watchers that the reason does not concern move to
    /// another broadcast: those of other users, and those that need none of the compacted revisions.
    /// </summary>
    public void End(
        Broadcast broadcast, string reason, bool isOfUser = false, long compactRevision = 0,
        ResponseHeader? header = null)
    {
        lock (_lock)
        {
            if (broadcast.IsOver)
            {
                return;
            }

            _broadcasts.Remove(broadcast.Node);
            broadcast.Stop();
            foreach (var watcher in broadcast.Receivers.ToArray())
            {
                Leave(broadcast, watcher);
                if ((isOfUser && watcher.Caller.Token != broadcast.Caller.Token)
                    || (compactRevision > 0 && watcher.NextRevision >= compactRevision))
                {
                    Place(watcher);
                    continue;
                }

                // In this order, because the stream forgets a watcher that is over when it answers progress requests.
                watcher.SendCanceled(reason, compactRevision, header);
                watcher.IsOver = true;
            }

            CloseIfEmpty();
        }
    }

    private void CloseIfEmpty()
    {
        if (_broadcasts.Count == 0)
        {
            _isClosed = true;
            closed(this);
        }
    }

    private IEnumerable<Broadcast> Candidates()
    {
        foreach (var broadcast in _broadcasts.Take(ProxyLimits.BroadcastsTriedMax))
        {
            BroadcastsTried++;
            yield return broadcast;
        }
    }

    private void MoveToFront(Broadcast broadcast)
    {
        _broadcasts.Remove(broadcast.Node);
        _broadcasts.AddFirst(broadcast.Node);
    }

    private void Place(ProxyWatcher watcher)
    {
        foreach (var broadcast in Candidates())
        {
            if (broadcast.MayJoin(watcher))
            {
                if (broadcast.IsCreated)
                {
                    watcher.SendCreated(broadcast.Header);
                }

                Receive(broadcast, watcher);
                return;
            }
        }

        var made = new Broadcast(watcher, new CancellationTokenSource());
        _broadcasts.AddFirst(made.Node);
        Receive(made, watcher);
        _ = Task.Run(() => made.RunAsync(client, this, time));
    }

    private void Receive(Broadcast broadcast, ProxyWatcher watcher)
    {
        broadcast.Receivers.Add(watcher);
        watcher.Source = broadcast;
        MoveToFront(broadcast);
        if (broadcast.Receivers.Count > 1)
        {
            metrics.AddWatchersCoalescing(1);
        }
    }

    private void Leave(Broadcast broadcast, ProxyWatcher watcher)
    {
        watcher.Source = null;
        if (broadcast.Receivers.Remove(watcher) && broadcast.Receivers.Count > 0)
        {
            metrics.AddWatchersCoalescing(-1);
        }
    }

    private void StopIfUnheard(Broadcast broadcast)
    {
        if (broadcast.Receivers.Count == 0 && !broadcast.IsOver)
        {
            broadcast.Stop();
            _broadcasts.Remove(broadcast.Node);
        }
    }

    // Moves the receivers of a small broadcast to another one that has not sent more events than this one.
    private void Merge(Broadcast broadcast)
    {
        if (broadcast.IsOver || broadcast.Receivers.Count >= ProxyLimits.MergedReceiversMax)
        {
            return;
        }

        foreach (var other in Candidates())
        {
            if (other != broadcast && broadcast.MayMergeInto(other))
            {
                foreach (var watcher in broadcast.Receivers.ToArray())
                {
                    Leave(broadcast, watcher);
                    Receive(other, watcher);
                }

                StopIfUnheard(broadcast);
                return;
            }
        }
    }
}
