using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Netcd.Load.Kubernetes;

/// <summary>Starts activities when they are due, even if earlier ones have not ended.</summary>
internal sealed class ActivityRunner(ImitatedStorage storage)
{
    private const double PollSeconds = 0.01;

    private ExceptionDispatchInfo? _failure;

    /// <summary>The number of activities in progress.</summary>
    public int Running { get; private set; }

    /// <summary>Starts the activities until they are used up, one fails, or there is a reason to give up.</summary>
    public async Task StartAllAsync(IEnumerable<(TimeSpan Due, Func<Task> Act)> schedule, Func<bool> givesUp)
    {
        var start = Stopwatch.GetTimestamp();
        foreach (var (offset, act) in schedule)
        {
            var due = start + (long)(offset.TotalSeconds * Stopwatch.Frequency);
            if (due > Stopwatch.GetTimestamp())
            {
                await storage.Loop.UntilAsync(due);
            }

            storage.Due = due;
            _ = RunAsync(act);
            storage.Due = 0;
            _failure?.Throw();
            if (givesUp())
            {
                return;
            }
        }
    }

    /// <summary>Waits until all activities have ended, one fails, or there is a reason to give up.</summary>
    public async Task FinishAsync(Func<bool> givesUp)
    {
        while (Running > 0 && _failure is null && !givesUp())
        {
            await storage.Loop.DelayAsync(PollSeconds);
        }

        _failure?.Throw();
    }

    private async Task RunAsync(Func<Task> act)
    {
        Running++;
        try
        {
            await act();
        }
        catch (Exception problem)
        {
            _failure ??= ExceptionDispatchInfo.Capture(problem);
        }

        Running--;
    }
}
