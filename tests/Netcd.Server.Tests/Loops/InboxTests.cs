using Netcd.Server.Loops;

namespace Netcd.Server.Tests.Loops;

public sealed class InboxTests
{
    [Fact]
    public async Task Patient_posts_wake_the_owner_when_there_are_enough_of_them()
    {
        var inbox = new LoopInbox<int>();
        var taking = Task.Run(() => Take(inbox, atLeast: 3, Timeout.Infinite));
        await UntilAsleepAsync(inbox);
        Assert.True(inbox.PostPatiently(1));
        Assert.True(inbox.PostPatiently(2));
        Assert.True(inbox.Activity.IsIdle);
        Assert.True(inbox.PostPatiently(3));
        Assert.Equal("1 2 3", await taking);
    }

    [Fact]
    public async Task Any_other_post_delivers_the_patient_ones_as_well()
    {
        var inbox = new LoopInbox<int>();
        inbox.PostPatiently(1);
        var taking = Task.Run(() => Take(inbox, int.MaxValue, Timeout.Infinite));
        await UntilAsleepAsync(inbox);
        Assert.True(inbox.Post(2));
        Assert.Equal("1 2", await taking);
    }

    [Fact]
    public void The_owner_does_not_sleep_while_posts_are_due()
    {
        var inbox = new LoopInbox<int>();
        Assert.False(inbox.PostQuietly(1));
        Assert.Equal("1", Take(inbox, int.MaxValue, Timeout.Infinite));
        inbox.PostPatiently(2);
        Assert.Equal("2", Take(inbox, atLeast: 1, Timeout.Infinite));
        Assert.Equal("", Take(inbox, atLeast: 0, patience: 0));
    }

    [Fact]
    public void An_owner_that_waited_long_enough_gets_the_posts_so_far()
    {
        var inbox = new LoopInbox<int>();
        inbox.PostPatiently(1);
        Assert.Equal("1, waited", Take(inbox, atLeast: 2, patience: 1));
        Assert.Equal(", waited", Take(inbox, atLeast: 1, patience: 1));
    }

    [Fact]
    public void A_closed_inbox_delivers_its_posts_and_accepts_no_more()
    {
        var inbox = new LoopInbox<int>();
        inbox.PostPatiently(1);
        inbox.Close();
        Assert.False(inbox.PostPatiently(2));
        Assert.False(inbox.Post(2));
        Assert.Equal("1", Take(inbox, int.MaxValue, Timeout.Infinite));
        List<int> left = [];
        Assert.False(inbox.TakeAll(ref left));
        Assert.Empty(left);
    }

    private static string Take(LoopInbox<int> inbox, int atLeast, int patience)
    {
        List<int> taken = [];
        Assert.True(inbox.TakeAll(ref taken, atLeast, patience, out var hasWaited));
        return string.Join(' ', taken) + (hasWaited ? ", waited" : "");
    }

    private static async Task UntilAsleepAsync(LoopInbox<int> inbox)
    {
        while (!inbox.Activity.IsIdle)
        {
            await Task.Yield();
        }
    }
}
