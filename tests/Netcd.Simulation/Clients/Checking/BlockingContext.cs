using System.Collections.Concurrent;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>
/// Runs asynchronous work that has threads of its own to its end, within one event. Its continuations come back here
/// instead of going to the thread pool, so the timing of those threads cannot change the run.
/// </summary>
internal sealed class BlockingContext : SynchronizationContext, IDisposable
{
    private readonly BlockingCollection<(SendOrPostCallback Callback, object? State)> _work = [];

    /// <summary>Returns the exception with which the work has ended; null if it has succeeded.</summary>
    public static Exception? Run(Func<Task> work)
    {
        var before = Current;
        using var context = new BlockingContext();
        SetSynchronizationContext(context);
        try
        {
            var task = work();
            while (!task.IsCompleted)
            {
                var (callback, state) = context._work.Take();
                callback(state);
            }

            return task.IsCanceled ? new TaskCanceledException(task) : task.Exception;
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    public override void Post(SendOrPostCallback d, object? state) => _work.Add((d, state));

    public void Dispose() => _work.Dispose();
}
