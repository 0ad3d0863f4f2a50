namespace Netcd.Testing;

/// <summary>The clock of leases and simple tokens. They read only timestamps, and use no timers.</summary>
internal sealed class ExpiryClock(bool isFrozen) : TimeProvider
{
    // This is more than the longest TTL, and far from an overflow.
    private static readonly TimeSpan AheadMax = TimeSpan.FromDays(1000 * 365);

    private readonly long _origin = System.GetTimestamp();
    private long _aheadTicks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() =>
        Volatile.Read(ref _aheadTicks) + (isFrozen ? 0 : System.GetElapsedTime(_origin).Ticks);

    public void Advance(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, AheadMax - new TimeSpan(GetTimestamp()));
        Interlocked.Add(ref _aheadTicks, duration.Ticks);
    }
}
