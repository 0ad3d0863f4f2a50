namespace Netcd.Scheduling;

/// <summary>
/// One kind of work in the pool for blocking work. Each lane has its own share of threads and its own queue, so that a
/// hundred slow backups cannot hold up a snapshot.
/// </summary>
public interface IWorkLane
{
    /// <summary>Queues work, which must not throw. Returns false if the queue is full.</summary>
    bool TryRun(Action work);

    /// <summary>
    /// Queues a job, which keeps its place in the lane until it has ended. Its steps must not throw, and it is never
    /// idle, because nobody could wake it. Returns false if the queue is full.
    /// </summary>
    bool TryRun(ILoop job);
}
