using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Tests.Waiting;

public sealed class AppliedWaitersTests
{
    private readonly AppliedWaiters _waiters = new();

    [Fact]
    public void A_waiter_counts_as_old_after_three_full_rounds()
    {
        var first = Add(5);
        Assert.Empty(TakeOld());
        var second = Add(4);
        Assert.Empty(TakeOld());
        Assert.Empty(TakeOld());
        Assert.Equal([first], TakeOld());
        Assert.Equal([second], TakeOld());
        Assert.Empty(TakeOld());
    }

    [Fact]
    public void Waiters_that_are_not_old_still_wait_for_their_index()
    {
        Add(3);
        Assert.Empty(TakeOld());
        var late = Add(7);
        var later = Add(8);
        TakeOld();
        TakeOld();
        Assert.Single(TakeOld());

        var ready = new List<IReadWaiter>();
        _waiters.Advance(new LogIndex(7), ready);
        Assert.Equal([late], ready);
        _waiters.Advance(new LogIndex(8), ready);
        Assert.Equal([late, later], ready);
    }

    private List<IReadWaiter> TakeOld()
    {
        var old = new List<IReadWaiter>();
        _waiters.TakeOld(3, old);
        return old;
    }

    private TaskReadWaiter Add(ulong index)
    {
        var waiter = new TaskReadWaiter();
        Assert.True(_waiters.TryAdd(new LogIndex(index), waiter));
        return waiter;
    }
}
