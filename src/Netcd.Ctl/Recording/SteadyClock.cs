namespace Netcd.Ctl.Recording;

/// <summary>The time of day, which stands still instead of going back. Thread safe.</summary>
internal sealed class SteadyClock(TimeProvider time, DateTimeOffset earliest)
{
    private readonly Lock _lock = new();
    private DateTimeOffset _last = earliest;

    /// <summary>The provider, for timers and for measuring durations.</summary>
    public TimeProvider Time => time;

    public DateTimeOffset Now()
    {
        lock (_lock)
        {
            var now = time.GetUtcNow();
            return _last = now > _last ? now : _last;
        }
    }
}
