namespace Netcd.Recording.Tests;

public sealed class PollGateTests
{
    [Fact]
    public async Task A_hash_waits_for_a_poll_and_the_next_poll_waits_for_the_hash()
    {
        using var gate = new PollGate();
        TaskCompletionSource<int> poll = new(), hash = new(), hashBegan = new();
        var polling = gate.SharedAsync(() => poll.Task, CancellationToken.None);
        var hashing = gate.AloneAsync(() => hashBegan.TrySetResult(0) ? hash.Task : throw new InvalidOperationException(), CancellationToken.None);
        var next = gate.SharedAsync(() => Task.FromResult(hash.Task.IsCompleted), CancellationToken.None);
        Assert.False(hashBegan.Task.IsCompleted);
        poll.SetResult(1);
        await hashBegan.Task.WaitAsync(TimeSpan.FromMinutes(1));
        hash.SetResult(2);
        Assert.Equal((1, 2, true), (await polling, await hashing, await next));
    }
}
