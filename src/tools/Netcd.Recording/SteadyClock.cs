using Netcd.Backup.Format;

namespace Netcd.Recording;

/// <summary>The time of day, which stands still instead of going back. Thread safe.</summary>
internal sealed class SteadyClock(TimeProvider time, DateTimeOffset earliest)
{
    /// <summary>It stands still for at most this long. A longer step back needs a new timeline.</summary>
    public static readonly TimeSpan StepMax = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private DateTimeOffset _last = earliest;

    /// <summary>The provider, for timers and for measuring durations.</summary>
    public TimeProvider Time => time;

    /// <summary>Whether the machine's clock is more than <see cref="StepMax"/> behind.</summary>
    public bool HasGoneBack => Now() - time.GetUtcNow() > StepMax;

    public DateTimeOffset Now()
    {
        lock (_lock)
        {
            var now = time.GetUtcNow();
            return _last = now > _last ? now : _last;
        }
    }

    /// <summary>Returns a time that is later than all before it, also when those are rounded up for a name.</summary>
    public DateTimeOffset Next()
    {
        lock (_lock)
        {
            return _last = FileNames.RoundUp(Now()).AddMilliseconds(1);
        }
    }

    /// <summary>Follows a long step back. No timeline may continue across this.</summary>
    public void Follow()
    {
        lock (_lock)
        {
            _last = HasGoneBack ? time.GetUtcNow() : _last;
        }
    }
}
