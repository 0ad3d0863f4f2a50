using Netcd.Base;

namespace Netcd.Scheduling;

/// <summary>Lets asynchronous code wait for blocking work.</summary>
public static class WorkLanes
{
    /// <summary>The queue length of a lane whose callers limit their own number.</summary>
    public const int BoundedByCallers = int.MaxValue;

    /// <summary>Runs work in a lane that is <see cref="BoundedByCallers"/>.</summary>
    public static Task<T> RunAsync<T>(this IWorkLane lane, Func<T> work) => RunAsync(lane.TryRun, work);

    /// <summary>Does the same in a client's turn.</summary>
    public static Task<T> RunAsync<T>(this FairLane lane, object sender, Func<T> work) =>
        RunAsync(item => lane.TryRun(sender, item), work);

    private static Task<T> RunAsync<T>(Func<Action, bool> tryRun, Func<T> work)
    {
        var done = new Completion<T>();
        var isQueued = tryRun(() =>
        {
            try
            {
                done.TrySetResult(work());
            }
            catch (Exception failure)
            {
                done.TrySetException(failure);
            }
        });
        Invariant.Check(isQueued, $"a lane without a limit is full");
        return done.Task;
    }
}
