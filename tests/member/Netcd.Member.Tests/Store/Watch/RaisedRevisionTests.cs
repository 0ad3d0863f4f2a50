using Netcd.Scheduling;

namespace Netcd.Store.Tests;

public sealed class RaisedRevisionTests
{
    [Theory]
    [InlineData(1_000_000_000)]
    [InlineData(long.MaxValue / 2)]
    public void Watches_work_at_once_after_a_restore_has_raised_the_revision(long revision)
    {
        using var fixture = new WatchFixture();
        fixture.History.CurrentRevision = revision;
        fixture.Hub.Reset(revision);

        var steps = 0;
        while (fixture.Hub.Step().Kind != NextStepKind.Idle)
        {
            Assert.InRange(++steps, 1, 3000);
        }

        Assert.True(fixture.Hub.HasTold(revision));
    }
}
