using System.Diagnostics;
using Netcd.Base.Buffers;
using Netcd.Native.Processes;

namespace Netcd.Daemon.Process;

/// <summary>
/// Returns memory to the system after a peak. The runtime runs garbage collections only while memory is being
/// allocated, so an idle process would keep the memory of its busiest minute. Go runs a collection every two minutes
/// for the same reason.
/// </summary>
internal sealed class MemoryReturn : IDisposable
{
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(4);

    // If the last collection freed nothing, and the process has allocated less than this since, there is nothing to
    // return.
    private const long QuietBytes = 1 << 20;

    // With millions of keys, a collection stops the member for so long that clients notice. In that case it runs only
    // if the member has allocated less than this.
    private const long BusyBytes = 64 << 20;

    private readonly ITimer _timer;
    private readonly TimeSpan _longPause;
    private TimeSpan _wait = ShortestWait;
    private TimeSpan _pause;
    private long _allocatedBytes;
    private long _seenBytes;

    /// <param name="time">The clock.</param>
    /// <param name="longPause">After a collection that took longer than this, further ones run only while the member
    /// has little to do.</param>
    public MemoryReturn(TimeProvider time, TimeSpan longPause)
    {
        _longPause = longPause;
        Pool.DropLong();
        _timer = time.CreateTimer(
            static state => ((MemoryReturn)state!).Collect(), // Not null: passed below.
            this,
            ShortestWait,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>Number of collections so far.</summary>
    public int Collections { get; private set; }

    public void Dispose() => _timer.Dispose();

    private void Collect()
    {
        var allocated = GC.GetTotalAllocatedBytes();
        var isBusy = allocated - _seenBytes > BusyBytes;
        _seenBytes = allocated;
        if (isBusy && _pause > _longPause)
        {
            _wait = ShortestWait;
        }
        else if (_wait < LongestWait || allocated - _allocatedBytes > QuietBytes)
        {
            Pool.DropLong();
            var before = Environment.WorkingSet;
            var began = Stopwatch.GetTimestamp();
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _pause = Stopwatch.GetElapsedTime(began);
            Collections++;
            AddressSpace.ReturnFreeMemory();

            // Memory in the framework's pools is freed only after several collections.
            var isWorthIt = before - Environment.WorkingSet > before / 20;
            _wait = isWorthIt ? ShortestWait : TimeSpan.FromTicks(Math.Min(_wait.Ticks * 2, LongestWait.Ticks));
            _allocatedBytes = allocated;
        }

        _timer.Change(_wait, Timeout.InfiniteTimeSpan);
    }
}
