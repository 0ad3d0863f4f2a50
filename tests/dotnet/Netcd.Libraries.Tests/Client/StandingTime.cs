namespace Netcd.Client.Tests;

/// <summary>A clock that stands still. Its timers never fire.</summary>
internal sealed class StandingTime : TimeProvider
{
    public override long GetTimestamp() => 1;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new Timer();

    private sealed class Timer : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
            // There is nothing to dispose.
        }

        public ValueTask DisposeAsync() => default;
    }
}
