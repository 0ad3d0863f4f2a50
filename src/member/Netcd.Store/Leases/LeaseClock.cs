namespace Netcd.Store.Leases;

/// <summary>
/// The time that counts against leases. It stands still while the member cannot hear renewals. It is monotonic, so a
/// change of the system time does not expire a lease. Thread safe, and never waits for the lessor's lock.
/// </summary>
public sealed class LeaseClock(TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _origin = time.GetTimestamp();
    private TimeSpan _uncounted;
    private TimeSpan _stopsAt = TimeSpan.MaxValue;

    internal TimeSpan Now
    {
        get
        {
            lock (_lock)
            {
                return Advance();
            }
        }
    }

    /// <summary>Lets the clock run for this long from now. Until the first call, it never stops.</summary>
    public void RunFor(TimeSpan span)
    {
        lock (_lock)
        {
            _stopsAt = Advance() + span;
        }
    }

    private TimeSpan Advance()
    {
        var now = time.GetElapsedTime(_origin) - _uncounted;
        if (now <= _stopsAt)
        {
            return now;
        }

        _uncounted += now - _stopsAt;
        return _stopsAt;
    }
}
