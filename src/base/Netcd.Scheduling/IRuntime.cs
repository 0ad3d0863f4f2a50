namespace Netcd.Scheduling;

/// <summary>
/// Decides when the loops and the blocking work of a member run. <see cref="ThreadRuntime"/> gives them threads; a
/// simulation runs them all on one thread.
/// </summary>
public interface IRuntime
{
    /// <summary>Creates the driver of a loop, which runs once it is started.</summary>
    /// <param name="name">Names the loop in traces, and its thread.</param>
    /// <param name="loop">The loop.</param>
    /// <param name="failed">Gets the exception of a step, which ends the loop.</param>
    /// <param name="stackBytes">The stack that the steps need; 0 for the usual size.</param>
    ILoopDriver NewLoop(string name, ILoop loop, Action<Exception> failed, int stackBytes = 0);

    /// <summary>Creates a lane in the pool for work that takes long or waits for the disk.</summary>
    /// <param name="name">Names the lane in traces.</param>
    /// <param name="runningMax">How many of its items run at once.</param>
    /// <param name="waitingMax">How many more may wait.</param>
    IWorkLane NewLane(string name, int runningMax, int waitingMax);

    /// <summary>
    /// Whether to try a shortcut that may also be declined, such as doing another loop's work in its place. Threads
    /// decline when they find a lock taken. A simulation never finds one taken, so its seed decides.
    /// </summary>
    bool TriesShortcut();
}
