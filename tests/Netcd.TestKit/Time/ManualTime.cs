namespace Netcd.TestKit;

/// <summary>
/// A clock that stands still until the test advances it. Timers fire on the thread that advances it, in order.
/// </summary>
public sealed class ManualTime : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly List<ManualTimer> _timers = [];
    private TimeSpan _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + Read();

    public override long GetTimestamp() => Read().Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Advances the clock and fires the timers that become due.</summary>
    public void Advance(TimeSpan by)
    {
        var end = Read() + by;
        while (true)
        {
            ManualTimer? next;
            lock (_lock)
            {
                next = _timers.Where(t => t.Due <= end).MinBy(t => t.Due);
                _now = next is null ? end : TimeSpan.FromTicks(Math.Max(_now.Ticks, next.Due.Ticks));
                next?.Rearm(_now);
                _timers.RemoveAll(t => t.Due == TimeSpan.MaxValue);
            }

            if (next is null)
            {
                return;
            }

            next.Fire();
        }
    }

    /// <summary>
    /// Advances the clock as if the process were suspended: timers that become due in the meantime fire once, at the
    /// next <see cref="Advance"/>.
    /// </summary>
    public void Suspend(TimeSpan duration)
    {
        lock (_lock)
        {
            _now += duration;
        }
    }

    /// <summary>Whether a timer is due after a time in this range. A test can wait for that before it advances the clock.</summary>
    public bool HasTimerIn(TimeSpan least, TimeSpan most)
    {
        lock (_lock)
        {
            return _timers.Exists(timer => timer.Due - _now >= least && timer.Due - _now <= most);
        }
    }

    private TimeSpan Read()
    {
        lock (_lock)
        {
            return _now;
        }
    }

    private sealed class ManualTimer(ManualTime time, TimerCallback callback, object? state) : ITimer
    {
        private TimeSpan _period = Timeout.InfiniteTimeSpan;

        public TimeSpan Due { get; private set; } = TimeSpan.MaxValue;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (time._lock)
            {
                _period = period;
                Due = dueTime == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : time._now + dueTime;
                time._timers.Remove(this);
                if (Due != TimeSpan.MaxValue)
                {
                    time._timers.Add(this);
                }
            }

            return true;
        }

        public void Rearm(TimeSpan now) =>
            Due = _period == Timeout.InfiniteTimeSpan || _period == TimeSpan.Zero ? TimeSpan.MaxValue : now + _period;

        public void Fire() => callback(state);

        public void Dispose()
        {
            lock (time._lock)
            {
                time._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
