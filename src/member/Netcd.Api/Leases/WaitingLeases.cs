using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Api.Leases;

/// <summary>
/// The leases of a stream whose renewal has not started, in the order of their requests. If there are many, further
/// requests for the same lease are only counted, and answered together with the first. etcd's client repeats unanswered
/// requests every half second, so the queue of a slow member would otherwise grow without end.
/// </summary>
/// <remarks>The shared renewal begins after all of its requests have arrived.</remarks>
internal sealed class WaitingLeases
{
    private readonly Queue<LeaseId> _order = new();

    // Number of further requests for each lease in the queue; null while the queue is short.
    private Dictionary<LeaseId, int>? _repeats;

    /// <summary>Adds a request. Returns false if too many leases are waiting.</summary>
    public bool TryAdd(LeaseId lease)
    {
        if (_order.Count >= ApiLimits.KeepAlivesInOrder)
        {
            _repeats ??= CountRepeats();
        }

        if (_repeats is not null)
        {
            if (_order.Count >= ApiLimits.KeepAlivesPending && !_repeats.ContainsKey(lease))
            {
                return false;
            }

            ref var repeats = ref CollectionsMarshal.GetValueRefOrAddDefault(_repeats, lease, out var isWaiting);
            if (isWaiting)
            {
                repeats++;
                return true;
            }
        }

        _order.Enqueue(lease);
        return true;
    }

    /// <summary>Takes the next lease, and the number of requests that its renewal answers.</summary>
    public bool TryTake(out LeaseId lease, out int requests)
    {
        requests = 1;
        if (!_order.TryDequeue(out lease))
        {
            return false;
        }

        if (_repeats?.Remove(lease, out var repeats) == true)
        {
            requests += repeats;
        }

        if (_order.Count == 0)
        {
            _repeats = null;
        }

        return true;
    }

    public void Clear()
    {
        _order.Clear();
        _repeats = null;
    }

    private Dictionary<LeaseId, int> CountRepeats()
    {
        var repeats = new Dictionary<LeaseId, int>(_order.Count);
        foreach (var lease in _order)
        {
            repeats[lease] = 0;
        }

        return repeats;
    }
}
