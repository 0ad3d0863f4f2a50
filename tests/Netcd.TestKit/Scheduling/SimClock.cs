namespace Netcd.TestKit;

/// <summary>The clock of a simulated process. It drifts and can stand still. Its timers are events of the process.</summary>
public sealed class SimClock(SimProcess process, double rate) : TimeProvider
{
    // Members take a timestamp of zero for "never".
    private static readonly TimeSpan Boot = TimeSpan.FromHours(1);
    private static readonly DateTimeOffset Epoch = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // The true time that the clock has lost, and the true times between which it last stood still.
    private TimeSpan _lost;
    private TimeSpan _stillFrom;
    private TimeSpan _stillUntil;

    /// <summary>The true time at which the last standstill ends; zero if there was none.</summary>
    public TimeSpan StillUntil => _stillUntil;

    /// <summary>How far the time of day is wrong. It may jump; timestamps and timers do not.</summary>
    public TimeSpan WallOffset { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => Epoch + process.Scheduler.Now + WallOffset;

    public override long GetTimestamp()
    {
        var now = process.Scheduler.Now.Ticks;
        var still = Math.Clamp(now, _stillFrom.Ticks, _stillUntil.Ticks) - _stillFrom.Ticks;
        return Boot.Ticks + (long)((now - _lost.Ticks - still) * rate);
    }

    /// <summary>Lets time pass at once. A timer that is due then still waits for its true time.</summary>
    public void Skip(TimeSpan time) => (_lost, WallOffset) = (_lost - time, WallOffset + time);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SimTimer(process, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>The true time in which this clock counts at least the given time, if it does not stand still.</summary>
    internal TimeSpan TrueTimeOf(TimeSpan time) =>
        time <= TimeSpan.Zero ? TimeSpan.Zero : TimeSpan.FromTicks((long)Math.Ceiling(time.Ticks / rate));

    // The process is paused from the last standstill until this one, or the last one is over, so nobody looks between.
    internal void StandStill(TimeSpan from, TimeSpan time)
    {
        _lost += _stillUntil - _stillFrom;
        (_stillFrom, _stillUntil) = (from, from + time);
    }

    private sealed class SimTimer(SimProcess process, TimerCallback callback, object? state)
        : SimEvent(process, "timer"), ITimer
    {
        private long _due;
        private TimeSpan _period;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            Ticket = 0;
            _period = period;
            if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
            {
                _due = Process.Time.GetTimestamp() + dueTime.Ticks;
                Arm();
            }

            return !_isDisposed;
        }

        public void Dispose()
        {
            _isDisposed = true;
            Ticket = 0;
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        // Like the framework's timers, a late one fires once, and not for each period that it has missed.
        internal override void Run()
        {
            var now = Process.Time.GetTimestamp();
            if (now < _due)
            {
                Arm();
                return;
            }

            if (_period > TimeSpan.Zero)
            {
                _due = now - _due < _period.Ticks ? _due + _period.Ticks : now + _period.Ticks;
                Arm();
            }

            callback(state);
        }

        private void Arm()
        {
            var left = Process.Time.TrueTimeOf(TimeSpan.FromTicks(_due - Process.Time.GetTimestamp()));
            Process.Scheduler.Schedule(this, left + Process.TurnDelay(Name));
        }
    }
}
