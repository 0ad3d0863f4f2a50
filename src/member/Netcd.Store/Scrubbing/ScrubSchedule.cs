using Netcd.Base;
using Netcd.Disk.Background;
using Netcd.Scheduling;
using Netcd.Store.Checkpoints;
using Netcd.Store.Mvcc;

namespace Netcd.Store.Scrubbing;

/// <summary>
/// Runs the <see cref="DatabaseScrub"/> after a start from a checkpoint, which has not read the database, and then
/// every --scrub-interval (a day by default). It also runs one when a read finds damage, at a start with known damage,
/// and after each compaction while that damage lasts. A scrub takes a quarter of the time at most. If it is in the way
/// of a compaction or of the quota, or a read fails, it begins again after a <see cref="Rest"/> that doubles each time.
/// </summary>
internal sealed class ScrubSchedule(MvccStore store, CheckpointOptions options, TimeProvider time) : IDisposable
{
    // A scrub that a compaction has overtaken cannot compare the keys. It is repeated, but not for ever.
    private const int ScrubsMax = 3;

    private (DatabaseScrub Scrub, long Began)? _running;
    private Rest _postponement;
    private int _finishedScrubs;
    private long _endedAt = time.GetTimestamp();
    private volatile bool _isRequested;

    // The compaction that the last scrub came after, if that has found damage. A later one may have removed it.
    private long? _damagedAfter;

    /// <summary>Asks for a scrub soon. Thread safe.</summary>
    public void Request() => _isRequested = true;

    public bool IsDue(StoreState state) => _postponement.IsOver(time)
        && (state.IsUnchecked || _isRequested || _running is not null
            || (_damagedAfter < state.CompactRevision && !store.IsCompacting)
            || (options.ScrubInterval > TimeSpan.Zero && time.GetElapsedTime(_endedAt) >= options.ScrubInterval));

    public NextStep Continue(StoreState state)
    {
        if (_running?.Scrub.IsOutdated == true)
        {
            Dispose();
            Request();
        }

        if (!IsDue(state))
        {
            return NextStep.Ended;
        }

        var now = time.GetTimestamp();
        if (_running?.Scrub.IsInTheWay(store.IsDeletingRecords) == true)
        {
            return Postpone(failure: null);
        }

        if (_running is null)
        {
            (_isRequested, _damagedAfter) = (false, store.IsCompacting ? -1 : state.CompactRevision);
            _running = (new DatabaseScrub(state, store.Lessor), now);
        }

        var (scrub, began) = _running.Value;
        try
        {
            if (scrub.Continue())
            {
                return NextStep.Pause(DiskPolicy.ScanPause(time.GetElapsedTime(now)));
            }
        }
        catch (IOException failure)
        {
            return Postpone(failure);
        }
        catch (CorruptionException damage)
        {
            if (!store.Survives(damage))
            {
                throw;
            }

            state.IsUnchecked = false;
            return End();
        }

        if (scrub.Difference is { } difference)
        {
            throw new CorruptionException("bucket key", $"{CheckpointOptions.DifferenceText}: {difference}");
        }

        state.IsUnchecked &= !scrub.ComparesKeys && ++_finishedScrubs < ScrubsMax;
        options.Log?.Checked(scrub.ReadBytes, scrub.ComparesKeys, time.GetElapsedTime(began));
        if (!scrub.HasKnownDamage)
        {
            _damagedAfter = null;
            state.Backend.Options.Damage?.FoundSound(state.Backend.CommittedIndex);
        }

        return End();
    }

    /// <summary>Ends the running scrub, if there is one. Another may begin later.</summary>
    public void Dispose()
    {
        _running?.Scrub.Dispose();
        _running = null;
    }

    private NextStep Postpone(IOException? failure)
    {
        Dispose();
        var last = _postponement.Length;
        _postponement = new Rest(time.GetTimestamp(), last == TimeSpan.Zero ? 10 * Rest.Shortest : 2 * last);
        Request();
        options.Log?.CheckPostponed(_postponement.Length, failure);
        return NextStep.Ended;
    }

    private NextStep End()
    {
        Dispose();
        var now = time.GetTimestamp();
        store.Metrics.LastScrubUnixSeconds = time.GetUtcNow().ToUnixTimeSeconds();
        (_endedAt, _postponement) = (now, default);
        return NextStep.Ended;
    }
}
