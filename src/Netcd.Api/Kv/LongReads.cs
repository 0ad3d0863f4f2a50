namespace Netcd.Api.Kv;

/// <summary>
/// Runs reads that may take long on the thread pool, only a few at a time. The others wait in a queue of their own, so
/// that timers, renewals of leases and answers do not wait behind all of them. Thread safe.
/// </summary>
/// <param name="runningMax">The most reads that the pool has at once.</param>
internal sealed class LongReads(int runningMax)
{
    // After each read, the next one goes to the end of the pool's queue.
    private readonly TaskScheduler _turns =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, runningMax, maxItemsPerTask: 1).ConcurrentScheduler;

    /// <summary>Queues a read, which must not throw.</summary>
    public void Run(IThreadPoolWorkItem read) => _ = Task.Factory.StartNew(
        static state => ((IThreadPoolWorkItem)state!).Execute(), // Not null: passed here.
        read,
        CancellationToken.None,
        TaskCreationOptions.HideScheduler,
        _turns);
}
