using System.Diagnostics.CodeAnalysis;

namespace Netcd.Offline.Backups;

/// <summary>
/// Passes items to threads, which sleep while they wait. With a BlockingCollection they would spin first: they called
/// sched_yield 134,000 times for 1 GB in blocks of 1 MiB, while other threads needed the processor.
/// </summary>
/// <remarks>The queue has no limit of its own. The thread that adds items must limit their number.</remarks>
internal sealed class WorkQueue<T>
    where T : class
{
    // The monitor of this object guards both fields and wakes the threads.
    private readonly Queue<T> _items = new();
    private bool _isComplete;

    public void Add(T item)
    {
        lock (_items)
        {
            _items.Enqueue(item);
            Monitor.Pulse(_items);
        }
    }

    /// <summary>Announces that no more items will be added.</summary>
    public void Complete()
    {
        lock (_items)
        {
            _isComplete = true;
            Monitor.PulseAll(_items);
        }
    }

    /// <summary>Waits for an item. Returns false if the queue is empty and no more items will be added.</summary>
    public bool TryTake([NotNullWhen(true)] out T? item)
    {
        lock (_items)
        {
            while (_items.Count == 0 && !_isComplete)
            {
                Monitor.Wait(_items);
            }

            return _items.TryDequeue(out item);
        }
    }
}
