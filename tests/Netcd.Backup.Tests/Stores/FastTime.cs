namespace Netcd.Backup.Tests.Stores;

/// <summary>A clock on which a second takes 20 milliseconds.</summary>
internal sealed class FastTime : TimeProvider
{
    private const int Factor = 50;

    public override long TimestampFrequency => System.TimestampFrequency / Factor;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, dueTime / Factor, period);
}
