using System.Runtime.InteropServices;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops.Waiting;

/// <summary>
/// Unfinished proposals by request id. Whoever removes one must call its waiter, so that each waiter is called exactly
/// once. Thread safe. Does not allocate after it has grown to the usual number of proposals.
/// </summary>
internal sealed class PendingTable(int countMax, long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly RequestsById _pending = new();
    private long _bytes;
    private bool _closed;

    /// <summary>Hears of each request that is refused through <see cref="Refuse"/>.</summary>
    internal Action<PendingRequest>? Failed { get; init; }

    internal int Count
    {
        get
        {
            lock (_gate)
            {
                return _pending.Count;
            }
        }
    }

    /// <summary>Adds a request, or returns the reason why it cannot be added.</summary>
    internal Refusal TryAdd(ulong id, in PendingRequest request)
    {
        lock (_gate)
        {
            if (_closed)
            {
                return Refusal.Stopped;
            }

            if (_pending.Count >= countMax || _bytes + request.Bytes > bytesMax)
            {
                return Refusal.TooManyRequests;
            }

            _pending.Add(id, request);
            _bytes += request.Bytes;
            return Refusal.None;
        }
    }

    internal bool Contains(ulong id)
    {
        lock (_gate)
        {
            return _pending.Contains(id);
        }
    }

    /// <summary>Sets <see cref="PendingRequest.IsHeld"/>. Returns false if the request is over.</summary>
    internal bool TrySetHeld(ulong id, bool isHeld)
    {
        lock (_gate)
        {
            if (!_pending.TryRemove(id, out var request))
            {
                return false;
            }

            _pending.Add(id, request with { IsHeld = isHeld });
            return true;
        }
    }

    internal bool TryTake(ulong id, out PendingRequest request)
    {
        lock (_gate)
        {
            var found = _pending.TryRemove(id, out request);
            _bytes -= request.Bytes;
            return found;
        }
    }

    /// <summary>Refuses a request that was removed without being applied.</summary>
    internal void Refuse(in PendingRequest request, Refusal refusal)
    {
        Failed?.Invoke(request);
        request.Waiter.Refused(refusal);
    }

    /// <summary>Removes the requests that were started at or before a timestamp.</summary>
    internal void TakeStartedBefore(long timestamp, List<PendingRequest> taken)
    {
        lock (_gate)
        {
            if (_pending.Count == 0)
            {
                return;
            }

            foreach (var id in _pending.StartedBefore(timestamp))
            {
                _pending.TryRemove(id, out var request);
                taken.Add(request);
                _bytes -= request.Bytes;
            }
        }
    }

    /// <summary>Removes all requests, and refuses later ones.</summary>
    internal void Close(List<PendingRequest> taken)
    {
        TakeStartedBefore(long.MaxValue, taken);
        lock (_gate)
        {
            _closed = true;
        }

        TakeStartedBefore(long.MaxValue, taken);
    }
}

/// <summary>A proposal whose result somebody is waiting for.</summary>
/// <param name="Waiter">Receives the result.</param>
/// <param name="Started">Timestamp of the proposal.</param>
/// <param name="Bytes">Encoded length of the request.</param>
/// <param name="IsHeld">Whether it waits for a leader in the raft loop, and was never passed to raft.</param>
/// <param name="Kind">The kind of request; none for a change of members.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct PendingRequest(
    IProposalWaiter Waiter, long Started, int Bytes, bool IsHeld = false, InternalRequestKind Kind = default);
