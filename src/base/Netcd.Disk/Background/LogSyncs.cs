namespace Netcd.Disk.Background;

/// <summary>
/// How long the syncs of a member's log take, for the jobs that yield to it. One thread at a time reports the syncs,
/// and any thread may read.
/// </summary>
public sealed class LogSyncs(TimeProvider time)
{
    // About so many of the last syncs make up each average.
    private const int RecentSyncs = 8;
    private const int UsualSyncs = 256;

    // If syncs are rare, older ones than this are not recent.
    private static readonly TimeSpan RecentTime = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private long _rests;

    // Guarded by _lock.
    private SyncTimes _times;
    private long? _began;
    private long _ended;

    // The usual time is a geometric mean, which a stall among the first few syncs hardly moves.
    private double _logOfUsual;

    /// <summary>Whether a sync has begun and not ended.</summary>
    public bool IsSyncing
    {
        get
        {
            lock (_lock)
            {
                return _began is not null;
            }
        }
    }

    /// <summary>How often a job has been told to rest.</summary>
    public long Rests => Volatile.Read(ref _rests);

    internal TimeProvider Time => time;

    /// <summary>Returns one for a database without a log, whose jobs never rest.</summary>
    public static LogSyncs WithoutLog() => new(TimeProvider.System);

    /// <summary>Notes that a sync is due or has begun. Further calls before its end change nothing.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            _began ??= time.GetTimestamp();
        }
    }

    public void End()
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            var (took, count) = (Running(now), _times.Count + 1);
            var weight = Math.Clamp(time.GetElapsedTime(_ended, now) / RecentTime, 1.0 / RecentSyncs, 1);
            _logOfUsual += (Math.Log(took.Ticks + 1) - _logOfUsual) / Math.Min(count, UsualSyncs);
            _times = new SyncTimes(
                count,
                _times.Total + took,
                count == 1 ? took : _times.Recent + ((took - _times.Recent) * weight),
                TimeSpan.FromTicks((long)Math.Round(Math.Exp(_logOfUsual) - 1)));
            (_began, _ended) = (null, now);
        }
    }

    internal void CountRest() => Interlocked.Increment(ref _rests);

    internal SyncTimes Read(long now)
    {
        lock (_lock)
        {
            var isRecent = _times.Count > 0 && time.GetElapsedTime(_ended, now) < DiskPolicy.LogIdleAfter;
            return _times with { Running = Running(now), IsInUse = isRecent || _began is not null };
        }
    }

    // One stall must not outweigh all other syncs.
    private TimeSpan Running(long now) => _began is { } began
        ? TimeSpan.FromTicks(Math.Clamp(time.GetElapsedTime(began, now).Ticks, 0, DiskPolicy.TrialRest.Ticks))
        : TimeSpan.Zero;
}

/// <summary>The syncs that have ended, with their total time, and its averages over few and over many.</summary>
internal readonly record struct SyncTimes(long Count, TimeSpan Total, TimeSpan Recent, TimeSpan Usual)
{
    /// <summary>How long the sync that is in progress has taken so far.</summary>
    public TimeSpan Running { get; init; }

    public bool IsInUse { get; init; }
}
