namespace Netcd.Scheduling;

/// <summary>
/// Measures the steps of one thread, and remembers the longest of this minute and of the one before. That thread calls
/// <see cref="Begin"/> and <see cref="End"/>; any thread may read.
/// </summary>
public sealed class StepTimer : IDisposable
{
    private const long Idle = long.MinValue;

    // Also the lock that guards it.
    private static readonly List<StepTimer> All = [];

    private readonly TimeProvider _time;
    private readonly long _minute;
    private long _began = Idle;

    // Replaced only by a longer step, or once a minute.
    private volatile Peak _peak = new(0, 0, 0);

    public StepTimer(string loop, bool waitsForDisk, TimeProvider time)
    {
        (Loop, WaitsForDisk, _time) = (loop, waitsForDisk, time);
        _minute = 60 * time.TimestampFrequency;
        lock (All)
        {
            All.Add(this);
        }
    }

    public string Loop { get; }

    public bool WaitsForDisk { get; }

    /// <summary>The longest recent step, which may still be running.</summary>
    public TimeSpan Longest
    {
        get
        {
            var began = Volatile.Read(ref _began);
            var now = _time.GetTimestamp();
            var peak = MovedOn(_peak, now);
            var longest = Math.Max(Math.Max(peak.Ticks, peak.TicksBefore), began == Idle ? 0 : now - began);
            return _time.GetElapsedTime(0, longest);
        }
    }

    /// <summary>Returns the timers of all threads of the process.</summary>
    public static StepTimer[] Running()
    {
        lock (All)
        {
            return [.. All];
        }
    }

    public void Begin() => Volatile.Write(ref _began, _time.GetTimestamp());

    public void End()
    {
        var now = _time.GetTimestamp();
        var (peak, ticks) = (_peak, now - _began);
        if (ticks > peak.Ticks || now >= peak.Until)
        {
            peak = MovedOn(peak, now);
            _peak = peak with { Ticks = Math.Max(peak.Ticks, ticks) };
        }

        Volatile.Write(ref _began, Idle);
    }

    public void Dispose()
    {
        lock (All)
        {
            All.Remove(this);
        }
    }

    private Peak MovedOn(Peak peak, long now) => now < peak.Until
        ? peak
        : new Peak(((now / _minute) + 1) * _minute, 0, now < peak.Until + _minute ? peak.Ticks : 0);

    private sealed record Peak(long Until, long Ticks, long TicksBefore);
}
