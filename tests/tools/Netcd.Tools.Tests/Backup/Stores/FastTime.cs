namespace Netcd.Backup.Tests.Stores;

/// <summary>A clock on which a second takes 20 milliseconds.</summary>
internal sealed class FastTime : TimeProvider
{
    private const int Factor = 50;

    /// <summary>Whether only pauses are shorter. Otherwise a second of a busy machine uses up the time for attempts.</summary>
    public bool MeasuresRealTime { get; init; }

    public override long TimestampFrequency => System.TimestampFrequency / (MeasuresRealTime ? 1 : Factor);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, dueTime / Factor, period);
}
