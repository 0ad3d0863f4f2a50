namespace Netcd.Recording.Tests;

/// <summary>The real clock with a shift. Short pauses pass ten times as fast, so that a run of the recorder is quick.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    private long _shiftTicks;

    public TimeSpan Shift
    {
        get => new(Volatile.Read(ref _shiftTicks));
        set => Volatile.Write(ref _shiftTicks, value.Ticks);
    }

    /// <summary>Measured durations are this many times as long as the real ones.</summary>
    public int Stretch { get; init; } = 1;

    public override long TimestampFrequency => base.TimestampFrequency / Stretch;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, dueTime > TimeSpan.Zero && dueTime.TotalSeconds <= 2 ? dueTime / 10 : dueTime, period);
}
