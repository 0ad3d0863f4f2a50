namespace Netcd.Scheduling.Tests;

public sealed class WakeSignalTests
{
    [Fact]
    public void Several_signals_end_one_wait()
    {
        var signal = new WakeSignal();
        Assert.False(signal.Wait(0));
        signal.Set();
        signal.Set();
        Assert.True(signal.Wait());
        Assert.False(signal.Wait(1));
    }

    [Fact]
    public async Task Two_threads_that_wake_each_other_lose_no_signal()
    {
        const int Rounds = 5_000;
        var (ping, pong) = (new WakeSignal(), new WakeSignal());
        var ball = 0;
        ping.Set();
        await Task.WhenAll(PlayAsync(ping, pong, 0, Timeout.Infinite), PlayAsync(pong, ping, 1, milliseconds: 1))
            .WaitAsync(TimeSpan.FromMinutes(2));

        Task PlayAsync(WakeSignal own, WakeSignal other, int first, int milliseconds) => Task.Factory.StartNew(
            () =>
            {
                for (var expected = first; expected < 2 * Rounds;)
                {
                    if (own.Wait(milliseconds))
                    {
                        Assert.Equal(expected, ball++);
                        expected += 2;
                        other.Set();
                    }
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
