using Netcd.TestKit;
using Netcd.Web.Gateway;

namespace Netcd.Web.Tests.Gateway;

public sealed class BodyBudgetTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public async Task A_slow_body_loses_its_share_only_while_others_wait()
    {
        var budget = new BodyBudget(100, _time);
        using var slow = await TakeAsync(budget, 90);
        using var fast = await TakeAsync(budget, 10);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(slow.IsEvicted);

        var waiting = budget.TakeAsync(50, 0, CancellationToken.None).AsTask();
        fast.Grown(61 * WebLimits.LongBodyBytesPerSecond);
        slow.Grown(50 * WebLimits.LongBodyBytesPerSecond);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((true, false), (slow.IsEvicted, fast.IsEvicted));
        Assert.Equal((true, false), (slow.Token.IsCancellationRequested, fast.Token.IsCancellationRequested));

        slow.Dispose();
        (await waiting)!.Dispose();
    }

    [Fact]
    public async Task A_new_body_is_not_evicted_during_its_grace_period()
    {
        var budget = new BodyBudget(100, _time);
        using var first = await TakeAsync(budget, 100);
        var waiting = budget.TakeAsync(1, 0, CancellationToken.None).AsTask();
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.False(first.IsEvicted);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(first.IsEvicted);
        first.Dispose();
        (await waiting)!.Dispose();
    }

    [Fact]
    public async Task Returned_bytes_go_to_the_smallest_waiting_request()
    {
        var budget = new BodyBudget(100, _time);
        var first = await TakeAsync(budget, 100);
        var large = budget.TakeAsync(90, 0, CancellationToken.None).AsTask();
        var small = budget.TakeAsync(20, 0, CancellationToken.None).AsTask();
        first.Dispose();
        var share = (await small)!;
        Assert.False(large.IsCompleted);
        share.Dispose();
        (await large)!.Dispose();
    }

    [Fact]
    public async Task A_canceled_wait_does_not_block_others()
    {
        var budget = new BodyBudget(100, _time);
        using var first = await TakeAsync(budget, 60);
        using var over = new CancellationTokenSource();
        var gone = budget.TakeAsync(60, 0, over.Token).AsTask();
        var next = budget.TakeAsync(60, 0, CancellationToken.None).AsTask();
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);
        first.Dispose();
        (await next)!.Dispose();

        // The whole budget is available again.
        (await TakeAsync(budget, 100)).Dispose();
    }

    [Fact]
    public async Task Requests_are_rejected_if_too_many_are_waiting()
    {
        var budget = new BodyBudget(1, _time);
        using var first = await TakeAsync(budget, 1);
        using var over = new CancellationTokenSource();
        var waiting = new List<Task>();
        for (var i = 0; i < WebLimits.LongBodiesWaiting; i++)
        {
            waiting.Add(budget.TakeAsync(1, 0, over.Token).AsTask());
        }

        Assert.Null(await budget.TakeAsync(1, 0, CancellationToken.None));
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiting));
    }

    private static async Task<BodyShare> TakeAsync(BodyBudget budget, long bytes)
    {
        var taking = budget.TakeAsync(bytes, 0, CancellationToken.None);
        Assert.True(taking.IsCompleted);
        return (await taking)!; // Null only if too many are waiting.
    }
}
