using Netcd.Base;

namespace Netcd.Server.Loops.Waiting;

/// <summary>Reads that have their index and wait until the store has applied it. Thread safe.</summary>
internal sealed class AppliedWaiters
{
    private readonly Lock _gate = new();

    // Sorted by index, each with the round in which it was added.
    private readonly PriorityQueue<(IReadWaiter Waiter, int Round), ulong> _waiting = new();
    private int _round;

    // Invariant: only grows. Written by the applier under the gate; read without it to skip an empty queue.
    private ulong _applied;

    internal LogIndex Applied => new(Volatile.Read(ref _applied));

    /// <summary>Adds a waiter. False if the index is already applied; the caller must then call the waiter.</summary>
    internal bool TryAdd(LogIndex index, IReadWaiter waiter)
    {
        lock (_gate)
        {
            if (_applied >= index.Value)
            {
                return false;
            }

            _waiting.Enqueue((waiter, _round), index.Value);
            return true;
        }
    }

    /// <summary>Notes the applied index and removes the waiters that were waiting for it.</summary>
    internal void Advance(LogIndex applied, List<IReadWaiter> ready)
    {
        lock (_gate)
        {
            Invariant.Check(applied.Value >= _applied, $"applied {applied} after {_applied}");
            Volatile.Write(ref _applied, applied.Value);
            while (_waiting.TryPeek(out var next, out var index) && index <= applied.Value)
            {
                ready.Add(next.Waiter);
                _waiting.Dequeue();
            }
        }
    }

    internal void TakeAll(List<IReadWaiter> waiters)
    {
        lock (_gate)
        {
            while (_waiting.TryDequeue(out var next, out _))
            {
                waiters.Add(next.Waiter);
            }
        }
    }

    /// <summary>Removes the waiters that have waited for this many whole rounds. Each call begins a round.</summary>
    internal void TakeOld(int rounds, List<IReadWaiter> old)
    {
        lock (_gate)
        {
            var newest = _round - rounds;
            _round++;
            if (!_waiting.UnorderedItems.Any(item => item.Element.Round <= newest))
            {
                return;
            }

            var all = _waiting.UnorderedItems.ToList();
            _waiting.Clear();
            foreach (var (element, index) in all)
            {
                if (element.Round <= newest)
                {
                    old.Add(element.Waiter);
                }
                else
                {
                    _waiting.Enqueue(element, index);
                }
            }
        }
    }
}
