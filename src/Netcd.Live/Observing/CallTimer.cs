using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Repeats a call during the sample, and goes on after it until one has succeeded.</summary>
internal static class CallTimer
{
    private const int CallsPerSample = 8;
    private const double PauseSecondsMin = 0.05;

    /// <param name="clock">The examination.</param>
    /// <param name="call">Returns null if it succeeded.</param>
    public static async Task<TimedCalls> RunAsync(
        ExaminationClock clock, Func<CancellationToken, Task<ProbeFailure?>> call)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(clock.LastRound);
        var calls = new List<Task<(double Seconds, ProbeFailure? Failure)>>();
        async Task<(double, ProbeFailure?)> TimeAsync()
        {
            var began = clock.Seconds;
            var failure = await call(stop.Token);
            return (Math.Round(clock.Seconds - began, 4), failure);
        }

        // An election drops the calls that wait, and a slow link delays all. So a new call does not wait for the last.
        do
        {
            calls.Add(TimeAsync());
            await clock.PauseAsync(Math.Max(PauseSecondsMin, clock.SampleSeconds / CallsPerSample));
        }
        while (!stop.IsCancellationRequested && (clock.Seconds < clock.SampleSeconds || !await IsDecidedAsync(calls)));

        await stop.CancelAsync();
        var results = await Task.WhenAll(calls);
        double[] seconds = [.. results.Where(static one => one.Failure is null).Select(static one => one.Seconds)];
        return new TimedCalls(seconds, seconds.Length > 0 ? null : results[0].Failure);
    }

    private static async Task<bool> IsDecidedAsync(List<Task<(double Seconds, ProbeFailure? Failure)>> calls) =>
        Array.Exists(
            await Task.WhenAll(calls.Where(static one => one.IsCompleted)),
            static one => one.Failure is null or { Kind: FailureKind.Denied });
}
