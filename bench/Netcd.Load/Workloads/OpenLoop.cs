using System.Diagnostics;

namespace Netcd.Load.Workloads;

/// <summary>
/// Starts actions at given times, even if earlier ones have not ended. It sleeps on its own thread, because timers
/// would start the actions in bursts, which a server can batch.
/// </summary>
internal static class OpenLoop
{
    /// <summary>Runs the actions on the caller's scheduler and waits for them. A failure ends the schedule.</summary>
    public static async Task RunAsync(IEnumerable<(TimeSpan Due, Func<Task> Act)> schedule)
    {
        var factory = new TaskFactory(TaskScheduler.Current);
        var running = await Task.Factory.StartNew(
            () => StartAll(schedule, factory), CancellationToken.None, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        foreach (var action in running)
        {
            await action;
        }
    }

    private static Queue<Task> StartAll(IEnumerable<(TimeSpan Due, Func<Task> Act)> schedule, TaskFactory factory)
    {
        var running = new Queue<Task>();
        var clock = Stopwatch.StartNew();
        foreach (var (due, act) in schedule)
        {
            while (due - clock.Elapsed is { Ticks: > 0 } wait)
            {
                LoadSystemCalls.Sleep(wait);
            }

            running.Enqueue(factory.StartNew(act, CancellationToken.None).Unwrap());
            while (running.TryPeek(out var oldest) && oldest.IsCompleted)
            {
                if (!oldest.IsCompletedSuccessfully)
                {
                    return running;
                }

                _ = running.Dequeue();
            }
        }

        return running;
    }
}
