namespace Netcd.Grpc.Server.Timers;

/// <summary>
/// All deadlines of a host, in a timer wheel with short ticks. Distant deadlines first wait in a second wheel with long
/// ticks, so that an idle server with thousands of connections wakes once per second instead of fifty times. Thread
/// safe.
/// </summary>
/// <remarks>Times are rounded up, and one lock covers the move between the wheels.</remarks>
internal sealed class Deadlines : IDisposable
{
    private static readonly TimeSpan FineTick = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CoarseTick = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly long _coarseTicks;
    private readonly TimerWheel _fine;
    private readonly TimerWheel _coarse;

    // Guards the move from one wheel to the other against a simultaneous cancellation or reuse.
    private readonly Lock _gate = new();

    public Deadlines(TimeProvider time)
    {
        _time = time;
        _coarseTicks = time.TimestampFrequency * CoarseTick.Ticks / TimeSpan.TicksPerSecond;
        _fine = new TimerWheel(time, FineTick, static expired =>
            expired.Entry.Owner.OnDeadline(expired.StreamId, expired.Generation));
        _coarse = new TimerWheel(time, CoarseTick, OnCoarse);
    }

    /// <param name="entry">The timer. If it is scheduled already, this replaces that.</param>
    /// <param name="streamId">The stream to report when the timer expires.</param>
    /// <param name="generation">The generation of that stream.</param>
    /// <param name="due">The timestamp at which the timer expires.</param>
    public void Schedule(WheelTimer entry, int streamId, int generation, long due)
    {
        lock (_gate)
        {
            // A timer that looks idle may be on its way from one wheel to the other.
            entry.Wheel?.Cancel(entry);
            Place(entry, streamId, generation, due);
        }
    }

    public void Cancel(WheelTimer entry)
    {
        lock (_gate)
        {
            entry.Wheel?.Cancel(entry);

            // Marks the timer as canceled if it is just moving from one wheel to the other.
            entry.Due = 0;
        }
    }

    public void Dispose()
    {
        _fine.Dispose();
        _coarse.Dispose();
    }

    private void Place(WheelTimer entry, int streamId, int generation, long due)
    {
        var left = due - _time.GetTimestamp();
        if (entry.IsRough)
        {
            _coarse.Schedule(entry, streamId, generation, due);
        }
        else if (left < _fine.Horizon - (2 * _coarseTicks))
        {
            _fine.Schedule(entry, streamId, generation, due);
        }
        else
        {
            // Schedule it two long ticks early, because that wheel rounds up.
            _coarse.Schedule(entry, streamId, generation, due - (2 * _coarseTicks));
        }
    }

    private void OnCoarse(ExpiredDeadline expired)
    {
        if (expired.Entry.IsRough)
        {
            expired.Entry.Owner.OnDeadline(expired.StreamId, expired.Generation);
            return;
        }

        lock (_gate)
        {
            // Ignore the event if the timer has been scheduled again since.
            if (expired.Entry.Wheel is null && expired.Entry.Due == expired.Due)
            {
                Place(expired.Entry, expired.StreamId, expired.Generation, expired.Due + (2 * _coarseTicks));
            }
        }
    }
}
