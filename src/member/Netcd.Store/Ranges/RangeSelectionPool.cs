using System.Collections.Concurrent;
using Netcd.Store.Readers;

namespace Netcd.Store.Ranges;

/// <summary>
/// A pool of selections, so that a read allocates nothing. Thread safe; selections beyond the limit are dropped.
/// </summary>
internal sealed class RangeSelectionPool(SlowReaders slowReaders)
{
    // Enough for all reads that are in progress at once on a small machine; each selection takes about 100 bytes.
    private const int PooledMax = 256;

    private readonly ConcurrentQueue<RangeSelection> _free = new();
    private RangeSelection? _first;
    private int _freeCount;

    public SlowReaders SlowReaders { get; } = slowReaders;

    public RangeSelection Rent()
    {
        if (Interlocked.Exchange(ref _first, null) is { } first)
        {
            return first;
        }

        if (_free.TryDequeue(out var selection))
        {
            Interlocked.Decrement(ref _freeCount);
            return selection;
        }

        return new RangeSelection(this);
    }

    public void Return(RangeSelection selection)
    {
        if (Interlocked.CompareExchange(ref _first, selection, null) is null)
        {
            return;
        }

        if (Interlocked.Increment(ref _freeCount) <= PooledMax)
        {
            _free.Enqueue(selection);
        }
        else
        {
            Interlocked.Decrement(ref _freeCount);
        }
    }
}
