using Netcd.Server.Upkeep;

namespace Netcd.Server.Tests.Loops;

public sealed class HousekeeperTests
{
    [Fact]
    public void Repeated_work_is_queued_only_once_while_the_disk_stalls()
    {
        var housekeeper = new Housekeeper();
        using var stalled = new ManualResetEventSlim();
        using var resumed = new ManualResetEventSlim();
        using var over = new ManualResetEventSlim();
        var rounds = 0;
        var thread = new Thread(housekeeper.Run);
        thread.Start();
        housekeeper.Post(() =>
        {
            stalled.Set();
            resumed.Wait();
        });
        stalled.Wait();
        for (var i = 0; i < 1000; i++)
        {
            housekeeper.PostOnce(Round);
        }

        Assert.Equal(2, housekeeper.Activity.Posts);
        resumed.Set();
        housekeeper.Post(over.Set);
        over.Wait();
        Assert.Equal(1, rounds);

        // The work can be posted again, even when nothing else is posted.
        housekeeper.PostOnce(Round);
        housekeeper.Close();
        thread.Join();
        Assert.Equal(2, rounds);

        void Round() => rounds++;
    }
}
