namespace Netcd.Scheduling.Tests;

public sealed class BlockingPoolTests
{
    [Fact]
    public async Task Work_is_done_even_if_the_system_refuses_to_create_a_thread()
    {
        var workers = new BlockingPool(TimeSpan.Zero, Refuse).NewLane(runningMax: 1, waitingMax: 10);
        for (var i = 0; i < 2 * Environment.ProcessorCount; i++)
        {
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Assert.True(workers.TryRun(done.SetResult));
            await done.Task.WaitAsync(TimeSpan.FromMinutes(1));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1000)]
    public async Task Work_never_waits_behind_blocked_work_while_a_thread_is_left(int patienceMilliseconds)
    {
        var pool = new BlockingPool(
            TimeSpan.FromMilliseconds(patienceMilliseconds), static body => new Thread(body) { IsBackground = true }.Start());
        var workers = pool.NewLane(runningMax: 4, waitingMax: 10);
        for (var round = 0; round < 300; round++)
        {
            // Each item ends only when all have begun. Threads come and go between the rounds.
            var count = 1 + (round % 4);
            var left = count;
            var allBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            for (var i = 0; i < count; i++)
            {
                Assert.True(workers.TryRun(() =>
                {
                    if (Interlocked.Decrement(ref left) == 0)
                    {
                        allBegun.SetResult();
                    }

                    Task.WaitAny([allBegun.Task], TimeSpan.FromMinutes(2));
                }));
            }

            await allBegun.Task.WaitAsync(TimeSpan.FromMinutes(1));
            await Task.Delay(round % 3);
        }
    }

    [Fact]
    public void Work_beyond_the_threads_waits_in_order_and_beyond_the_queue_is_refused()
    {
        List<ThreadStart> threads = [];
        List<int> done = [];
        var workers = new BlockingPool(TimeSpan.Zero, threads.Add).NewLane(runningMax: 2, waitingMax: 1);

        Assert.Equal([true, true, true, false], Enumerable.Range(0, 4).Select(number => workers.TryRun(() => done.Add(number))));

        Assert.Equal(2, threads.Count);
        threads.ForEach(static thread => thread());
        Assert.Equal([0, 1, 2], done);
    }

    [Fact]
    public void A_full_lane_does_not_hold_up_another()
    {
        List<ThreadStart> threads = [];
        List<string> done = [];
        var pool = new BlockingPool(TimeSpan.Zero, threads.Add);
        var (backups, snapshots) = (pool.NewLane(runningMax: 1, waitingMax: 1), pool.NewLane(runningMax: 1, waitingMax: 0));

        Assert.True(backups.TryRun(() => done.Add("first backup")));
        Assert.True(backups.TryRun(() => done.Add("second backup")));
        Assert.True(snapshots.TryRun(() => done.Add("snapshot")));

        Assert.Equal(2, threads.Count);
        threads.ForEach(static thread => thread());
        Assert.Equal(["first backup", "snapshot", "second backup"], done);
    }

    [Fact]
    public async Task Work_that_comes_piece_by_piece_does_not_start_a_thread_for_each_piece()
    {
        var started = 0;
        var pool = new BlockingPool(TimeSpan.FromMinutes(1), body =>
        {
            Interlocked.Increment(ref started);
            new Thread(body) { IsBackground = true }.Start();
        });
        var lane = pool.NewLane(runningMax: 2, WorkLanes.BoundedByCallers);

        for (var piece = 0; piece < 1000; piece++)
        {
            Assert.Equal(piece, await lane.RunAsync(() => piece));
        }

        Assert.InRange(started, 1, 2);
    }

#pragma warning disable CA2201, MA0012 // The runtime throws it when the system refuses a thread.
    private static void Refuse(ThreadStart body) => throw new OutOfMemoryException();
#pragma warning restore CA2201, MA0012
}
