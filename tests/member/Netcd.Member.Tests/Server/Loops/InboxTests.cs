using Netcd.Scheduling;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Tests.Loops;

public sealed class InboxTests : ILoopDriver
{
    private readonly LoopInbox<int> _inbox;
    private int _wakes;

    public InboxTests() => _inbox = new LoopInbox<int> { Owner = this };

    bool ILoopDriver.IsCurrent => true;

    [Fact]
    public void Patient_posts_wake_the_owner_when_there_are_enough_of_them()
    {
        Assert.Equal("Idle", Take(atLeast: 3, Timeout.Infinite));

        Assert.True(_inbox.PostPatiently(1));
        Assert.True(_inbox.PostPatiently(2));
        Assert.Equal(0, _wakes);
        Assert.True(_inbox.PostPatiently(3));
        Assert.True(_inbox.PostPatiently(4));

        Assert.Equal(1, _wakes);
        Assert.Equal("1 2 3 4", Take(atLeast: 3, Timeout.Infinite));
    }

    [Fact]
    public void Any_other_post_delivers_the_patient_ones_as_well()
    {
        _inbox.PostPatiently(1);
        Assert.Equal("Idle", Take(int.MaxValue, Timeout.Infinite));

        Assert.True(_inbox.Post(2));

        Assert.Equal(1, _wakes);
        Assert.Equal("1 2", Take(int.MaxValue, Timeout.Infinite));
    }

    [Fact]
    public void The_owner_does_not_sleep_while_posts_are_due()
    {
        Assert.False(_inbox.PostQuietly(1));
        Assert.Equal("1", Take(int.MaxValue, Timeout.Infinite));
        _inbox.PostPatiently(2);
        Assert.Equal("2", Take(atLeast: 1, Timeout.Infinite));
        Assert.Equal("", Take(atLeast: 0, patience: 0));
    }

    [Fact]
    public void An_owner_that_waited_long_enough_gets_the_posts_so_far()
    {
        _inbox.PostPatiently(1);
        Assert.Equal("Idle", Take(atLeast: 2, patience: 1));
        Assert.Equal("1, waited", Take(atLeast: 2, patience: 1));
        Assert.Equal("Idle", Take(atLeast: 1, patience: 1));
        Assert.Equal(", waited", Take(atLeast: 1, patience: 1));
    }

    [Fact]
    public void Deferrable_posts_wait_only_while_the_owner_asks_for_that()
    {
        Assert.Equal("Idle", Take(atLeast: 2, Timeout.Infinite, defers: true));
        _inbox.PostDeferrable(1);
        _inbox.PostDeferrable(2);
        _inbox.PostPatiently(3);
        Assert.Equal((0, "Idle"), (_wakes, Take(atLeast: 2, Timeout.Infinite, defers: true)));
        Assert.Equal("1 2 3", Take(atLeast: 2, Timeout.Infinite));

        Assert.Equal("Idle", Take(int.MaxValue, Timeout.Infinite));
        _inbox.PostDeferrable(4);
        Assert.Equal((1, "4"), (_wakes, Take(int.MaxValue, Timeout.Infinite)));
    }

    [Fact]
    public void A_closed_inbox_delivers_its_posts_and_accepts_no_more()
    {
        _inbox.PostPatiently(1);
        _inbox.Close();

        Assert.False(_inbox.PostPatiently(2));
        Assert.False(_inbox.Post(2));
        Assert.Equal("1", Take(int.MaxValue, Timeout.Infinite));
        Assert.Equal("Ended", Take(atLeast: 1, Timeout.Infinite));
    }

    void ILoopDriver.Wake() => _wakes++;

    void ILoopDriver.Start() => throw new NotSupportedException();

    void ILoopDriver.Join() => throw new NotSupportedException();

    private string Take(int atLeast, int patience, bool defers = false)
    {
        List<int> taken = [];
        return _inbox.TryTakeAll(ref taken, atLeast, patience, out var hasWaited, out var rest, defers)
            ? string.Join(' ', taken) + (hasWaited ? ", waited" : "")
            : $"{rest.Kind}";
    }
}
