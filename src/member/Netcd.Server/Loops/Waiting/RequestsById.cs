using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Server.Loops.Waiting;

/// <summary>
/// A dictionary of pending requests. Ids are consecutive and requests end in about their order, so most lie in a ring.
/// One thread adds them and another removes them, and each then reads memory in order. Not thread safe.
/// </summary>
/// <remarks>A slot keeps its whole id, and a request whose slot is taken goes to an ordinary dictionary.</remarks>
internal sealed class RequestsById
{
    // A free slot has no waiter.
    private readonly (ulong Id, PendingRequest Request)[] _ring = new (ulong, PendingRequest)[1 << PendingRingBits];

    // The requests whose slot was taken.
    private readonly Dictionary<ulong, PendingRequest> _others = [];

    internal int Count { get; private set; }

    private static int PendingRingBits => Knob.Of(11, least: 0);

    internal void Add(ulong id, in PendingRequest request)
    {
        ref var slot = ref SlotOf(id);
        Invariant.Check(!Holds(slot, id) && (_others.Count == 0 || !_others.ContainsKey(id)), $"{id} is pending");
        Count++;
        if (slot.Request.Waiter is null)
        {
            slot = (id, request);
        }
        else
        {
            _others.Add(id, request);
        }
    }

    internal bool Contains(ulong id) => Holds(SlotOf(id), id) || _others.ContainsKey(id);

    internal bool TryRemove(ulong id, out PendingRequest request)
    {
        ref var slot = ref SlotOf(id);
        if (Holds(slot, id))
        {
            (request, slot) = (slot.Request, default);
        }
        else if (!_others.Remove(id, out request))
        {
            return false;
        }

        Count--;
        return true;
    }

    /// <summary>Returns the ids of the requests that were started at or before a timestamp, in order.</summary>
    internal List<ulong> StartedBefore(long timestamp)
    {
        List<ulong> ids = [.. _others.Where(pair => pair.Value.Started <= timestamp).Select(static pair => pair.Key)];
        foreach (ref readonly var slot in _ring.AsSpan())
        {
            if (slot.Request.Waiter is not null && slot.Request.Started <= timestamp)
            {
                ids.Add(slot.Id);
            }
        }

        ids.Sort();
        return ids;
    }

    private static bool Holds(in (ulong Id, PendingRequest Request) slot, ulong id) =>
        slot.Id == id && slot.Request.Waiter is not null;

    private ref (ulong Id, PendingRequest Request) SlotOf(ulong id) => ref _ring[(int)id & (_ring.Length - 1)];
}
