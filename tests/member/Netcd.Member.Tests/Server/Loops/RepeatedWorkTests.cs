using Netcd.Server.Jobs.Upkeep;

namespace Netcd.Server.Tests.Loops;

public sealed class RepeatedWorkTests
{
    [Fact]
    public void An_interval_longer_than_a_timer_allows_does_not_stop_the_start()
    {
        var year = TimeSpan.FromDays(365);
        var failure = Record.Exception(
            () => new RepeatedWork(TimeProvider.System, year, () => Task.CompletedTask, _ => { }).Dispose());

        Assert.Null(failure);
    }
}
