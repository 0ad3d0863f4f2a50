using System.Collections.Concurrent;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Repeats a call during the sample, and goes on after it until the call works.</summary>
internal sealed class CallTimer(ExaminationClock clock, Func<CancellationToken, Task<ProbeFailure?>> call)
{
    private const int CallsPerSample = 8;
    private const double PauseSecondsMin = 0.05;
    private const double PauseSecondsMax = 1;

    private readonly ConcurrentQueue<(double Began, double Ended)> _successes = [];
    private volatile ProbeFailure? _failure;

    // The calls that waited for an election say nothing about speed, so one must have begun after another succeeded.
    private bool IsDecided => _failure?.Kind == FailureKind.Denied
        || (_successes.TryPeek(out var first) && _successes.Any(one => one.Began >= first.Ended));

    /// <param name="clock">The examination.</param>
    /// <param name="call">Returns null if it succeeded.</param>
    public static Task<TimedCalls> RunAsync(
        ExaminationClock clock, Func<CancellationToken, Task<ProbeFailure?>> call) =>
        new CallTimer(clock, call).RunAsync();

    private async Task<TimedCalls> RunAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(clock.LastRound);
        var calls = new List<Task>();
        var end = clock.EndOfSample();

        // An election drops the calls that wait, and a slow link delays all. So a new call does not wait for the last.
        while (!stop.IsCancellationRequested && (clock.Seconds < end || !IsDecided))
        {
            calls.Add(_failure?.Kind == FailureKind.Denied ? Task.CompletedTask : TimeAsync(stop.Token));
            await clock.PauseAsync(Math.Clamp(clock.SampleSeconds / CallsPerSample, PauseSecondsMin, PauseSecondsMax));
        }

        await stop.CancelAsync();
        await Task.WhenAll(calls);
        double[] seconds = [.. _successes.Select(static one => Math.Round(one.Ended - one.Began, 4))];
        return new TimedCalls(seconds, seconds.Length > 0 ? null : _failure);
    }

    private async Task TimeAsync(CancellationToken stop)
    {
        var began = clock.Seconds;
        if (await call(stop) is { } failure)
        {
            _failure ??= failure;
        }
        else
        {
            _successes.Enqueue((began, clock.Seconds));
        }
    }
}
