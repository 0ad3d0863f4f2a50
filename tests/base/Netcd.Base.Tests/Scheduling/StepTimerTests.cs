using Netcd.TestKit;

namespace Netcd.Scheduling.Tests;

public sealed class StepTimerTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public void The_longest_step_is_shown_for_one_to_two_minutes()
    {
        using var timer = new StepTimer("test", waitsForDisk: false, _time);
        Step(timer, 30);
        Step(timer, 500);
        Step(timer, 20);
        _time.Advance(TimeSpan.FromSeconds(59));
        Step(timer, 10);
        Assert.Equal(500, timer.Longest.TotalMilliseconds);

        _time.Advance(TimeSpan.FromSeconds(61));
        Step(timer, 40);
        Assert.Equal(40, timer.Longest.TotalMilliseconds);

        _time.Advance(TimeSpan.FromSeconds(120));
        Assert.Equal(0, timer.Longest.TotalMilliseconds);
    }

    [Fact]
    public void A_step_that_hangs_is_shown_before_it_ends()
    {
        var timer = new StepTimer("test", waitsForDisk: false, _time);
        timer.Begin();
        _time.Advance(TimeSpan.FromMinutes(10));

        Assert.Equal(10, timer.Longest.TotalMinutes);
        Assert.Contains(timer, StepTimer.Running());
        timer.Dispose();
        Assert.DoesNotContain(timer, StepTimer.Running());
    }

    private void Step(StepTimer timer, int milliseconds)
    {
        timer.Begin();
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        timer.End();
    }
}
