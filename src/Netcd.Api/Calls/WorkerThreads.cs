namespace Netcd.Api.Calls;

/// <summary>
/// Threads for work that would block the thread pool for other requests, because it takes long or waits for the disk.
/// A thread begins when no other is free, and ends when it has had no work for a while.
/// </summary>
/// <param name="threadsMax">Maximum number of threads.</param>
/// <param name="waitingMax">Maximum number of queued work items.</param>
/// <param name="start">Starts a new thread for a worker.</param>
internal sealed class WorkerThreads(int threadsMax, int waitingMax, Action<ThreadStart> start)
{
    // Also the lock of the fields below, on which free threads wait.
    private readonly Queue<Action> _waiting = new();
    private int _threads;
    private int _free;

    public WorkerThreads(string name, int threadsMax, int waitingMax)
        : this(
            threadsMax,
            waitingMax,
            body => new Thread(body) { IsBackground = true, Name = name }.Start())
    {
    }

    /// <summary>How long a thread waits for more work. This pays if work is frequent and often short.</summary>
    public TimeSpan Patience { get; init; }

    /// <summary>Queues work, which must not throw. Returns false if the queue is full.</summary>
    public bool TryRun(Action work)
    {
        lock (_waiting)
        {
            if (_waiting.Count >= waitingMax)
            {
                return false;
            }

            _waiting.Enqueue(work);
            Monitor.Pulse(_waiting);
            if (_waiting.Count <= _free || _threads == threadsMax)
            {
                return true;
            }

            _threads++;
        }

        try
        {
            start(() => Work(Patience));
        }
        catch (OutOfMemoryException)
        {
            // The runtime throws this if the system refuses to create a thread. The threads of the pool exist already.
            ThreadPool.UnsafeQueueUserWorkItem(_ => Work(TimeSpan.Zero), state: 0, preferLocal: false);
        }

        return true;
    }

    private void Work(TimeSpan patience)
    {
        while (TryWorkOnce(patience))
        {
            // A method of its own, so that a waiting thread does not keep its last work alive.
        }
    }

    private bool TryWorkOnce(TimeSpan patience)
    {
        Action? work;
        lock (_waiting)
        {
            for (var mayWait = patience > TimeSpan.Zero; !_waiting.TryDequeue(out work);)
            {
                if (!mayWait)
                {
                    _threads--;
                    return false;
                }

                _free++;
                mayWait = Monitor.Wait(_waiting, patience);
                _free--;
            }
        }

        work();
        return true;
    }
}
