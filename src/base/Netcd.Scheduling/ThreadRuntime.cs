namespace Netcd.Scheduling;

/// <summary>The runtime of production: a thread for each loop, and one pool for all blocking work.</summary>
public sealed class ThreadRuntime : IRuntime
{
    // Long reads are frequent and often short, so a thread waits a while for more work.
    private readonly BlockingPool _pool = new(
        TimeSpan.FromSeconds(5),
        static body => new Thread(body) { IsBackground = true, Name = "blocking work" }.Start());

    private ThreadRuntime()
    {
    }

    public static ThreadRuntime Shared { get; } = new();

    /// <inheritdoc/>
    public ILoopDriver NewLoop(string name, ILoop loop, Action<Exception> failed, int stackBytes = 0) =>
        new LoopThread(name, loop, failed, stackBytes);

    /// <inheritdoc/>
    public IWorkLane NewLane(string name, int runningMax, int waitingMax) => _pool.NewLane(runningMax, waitingMax);

    /// <inheritdoc/>
    public bool TriesShortcut() => true;
}
