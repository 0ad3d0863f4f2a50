namespace Netcd.Server.Jobs.Upkeep;

/// <summary>
/// Runs work repeatedly, each time an interval after the last run has ended. It runs on the thread pool. The work must
/// not throw; an exception is passed to <c>fail</c>.
/// </summary>
internal sealed class RepeatedWork : IDisposable
{
    // Timers count milliseconds, so with a shorter interval there would be no pause at all.
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(1);

    // Timers throw if they are set for more than about 49.7 days.
    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(49);

    private readonly Func<Task> _work;
    private readonly TimeSpan _interval;
    private readonly Action<Exception> _fail;
    private readonly ITimer _timer;
    private volatile bool _isDisposed;

    internal RepeatedWork(TimeProvider time, TimeSpan interval, Func<Task> work, Action<Exception> fail)
    {
        _work = work;
        _interval = interval < IntervalMin ? IntervalMin : interval > IntervalMax ? IntervalMax : interval;
        _fail = fail;

        // The timer may fire before the field is set, so it is armed afterwards.
        _timer = time.CreateTimer(
            static state => _ = ((RepeatedWork)state!).RunAsync(), // The state is passed here.
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
        _timer.Change(_interval, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer.Dispose();
    }

    private async Task RunAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        try
        {
            await _work();
        }
        catch (Exception failure)
        {
            _fail(failure);
            return;
        }

        if (!_isDisposed)
        {
            _timer.Change(_interval, Timeout.InfiniteTimeSpan);
        }
    }
}
