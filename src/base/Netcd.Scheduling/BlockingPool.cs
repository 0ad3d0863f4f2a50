using Netcd.Base;

namespace Netcd.Scheduling;

/// <summary>
/// Threads for work that would block the thread pool for other requests, because it takes long or waits for the disk.
/// A thread begins when no other is free, and ends when it has had no work for a while. There are never more threads
/// than the lanes' shares add up to.
/// </summary>
/// <param name="patience">How long a free thread waits for more work.</param>
/// <param name="start">Starts a new thread.</param>
internal sealed class BlockingPool(TimeSpan patience, Action<ThreadStart> start)
{
    // Work that is within its lane's share. Also the lock of the pool and its lanes, on which free threads wait.
    private readonly Queue<(Lane Lane, Action Work)> _admitted = new();

    // Threads that will look at the queue before they end: those that wait, and those that are starting.
    private int _free;

    public IWorkLane NewLane(int runningMax, int waitingMax) => new Lane(this, runningMax, waitingMax);

    private bool TryRun(Lane lane, Action work)
    {
        lock (_admitted)
        {
            if (lane.Running == lane.RunningMax)
            {
                var hasRoom = lane.Waiting.Count < lane.WaitingMax;
                if (hasRoom)
                {
                    lane.Waiting.Enqueue(work);
                }

                return hasRoom;
            }

            lane.Running++;
            _admitted.Enqueue((lane, work));
            if (_admitted.Count <= _free)
            {
                Monitor.Pulse(_admitted);
                return true;
            }

            _free++;
        }

        try
        {
            start(() => Work(patience));
        }
        catch (Exception refused) when (refused is OutOfMemoryException or ThreadStartException)
        {
            // The system refuses to create a thread. Those of the framework's pool exist already.
            ThreadPool.UnsafeQueueUserWorkItem(_ => Work(TimeSpan.Zero), state: 0, preferLocal: false);
        }

        return true;
    }

    private void Work(TimeSpan wait)
    {
        while (TryWorkOnce(wait))
        {
            // A method of its own, so that a waiting thread does not keep its last work alive.
        }
    }

    private bool TryWorkOnce(TimeSpan wait)
    {
        (Lane Lane, Action Work) item;
        lock (_admitted)
        {
            for (var mayWait = wait > TimeSpan.Zero; !_admitted.TryDequeue(out item);)
            {
                if (!mayWait)
                {
                    _free--;
                    return false;
                }

                mayWait = Monitor.Wait(_admitted, wait);
            }

            _free--;
        }

        item.Work();
        lock (_admitted)
        {
            _free++;
            if (item.Lane.Waiting.TryDequeue(out var next))
            {
                _admitted.Enqueue((item.Lane, next));
            }
            else
            {
                item.Lane.Running--;
            }
        }

        return true;
    }

    private sealed class Lane(BlockingPool pool, int runningMax, int waitingMax) : IWorkLane
    {
        public int RunningMax => runningMax;

        public int WaitingMax => waitingMax;

        public Queue<Action> Waiting { get; } = new();

        public int Running { get; set; }

        public bool TryRun(Action work) => pool.TryRun(this, work);

        public bool TryRun(ILoop job) => TryRun(() =>
        {
            for (var next = job.Step(); next.Kind != NextStepKind.Ended; next = job.Step())
            {
                Invariant.Check(next.Kind != NextStepKind.Idle, $"a job is idle, and nobody can wake it");
                if (next.Kind == NextStepKind.Pause)
                {
                    Thread.Sleep(LoopThread.Milliseconds(next.Time));
                }
            }
        });
    }
}
