using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Store.Mvcc;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// A start from a checkpoint has not read the database, so it has found no damage either. This runs the
/// <see cref="DeferredScan"/> afterwards. If the scan is in the way of a compaction or of the quota, it is abandoned,
/// and begins again after a <see cref="Rest"/> that doubles each time.
/// </summary>
internal sealed class ScanSchedule(MvccStore store, ICheckpointLog? log, TimeProvider time) : IDisposable
{
    // A scan that a compaction has overtaken cannot compare the keys. It is repeated, but not for ever.
    private const int ScansMax = 3;

    private (DeferredScan Scan, long Began)? _running;
    private Rest _postponement;
    private int _finishedScans;

    public bool IsDue(StoreState state) => state.IsUnchecked && _postponement.IsOver(time);

    public NextStep Continue(StoreState state)
    {
        if (_running?.Scan.IsOutdated == true)
        {
            Dispose();
        }

        if (!IsDue(state))
        {
            return NextStep.Ended;
        }

        var now = time.GetTimestamp();
        if (_running?.Scan.IsInTheWay(store.IsDeletingRecords) == true)
        {
            Dispose();
            var last = _postponement.Length;
            _postponement = new Rest(now, last == TimeSpan.Zero ? 10 * Rest.Shortest : 2 * last);
            log?.CheckPostponed(_postponement.Length);
            return NextStep.Ended;
        }

        var (scan, began) = _running ??= (new DeferredScan(state, store.Lessor), now);
        if (scan.Continue())
        {
            return NextStep.Pause(DiskPolicy.ScanPause(time.GetElapsedTime(now)));
        }

        state.IsUnchecked = !scan.ComparesKeys && ++_finishedScans < ScansMax;
        log?.Checked(scan.ReadBytes, scan.ComparesKeys, time.GetElapsedTime(began));
        Dispose();
        return NextStep.Ended;
    }

    /// <summary>Ends the running scan, if there is one. Another may begin later.</summary>
    public void Dispose()
    {
        _running?.Scan.Dispose();
        _running = null;
    }
}
