using System.Collections.Concurrent;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Repeats a call during the sample, and goes on after it until the call works.</summary>
internal sealed class CallTimer(ExaminationClock clock, Func<CancellationToken, Task<ProbeFailure?>> call)
{
    private const int CallsPerSample = 8;
    private const double PauseSecondsMin = 0.05;
    private const double PauseSecondsMax = 0.5;

    // A call that worked has stopped working if nothing succeeded for this long, beside its usual duration.
    private const double SilenceSecondsMax = 1;

    private readonly ConcurrentQueue<(double Began, double Ended)> _successes = [];
    private readonly double _end = clock.EndOfSample();
    private readonly double _pause = Math.Clamp(clock.SampleSeconds / CallsPerSample, PauseSecondsMin, PauseSecondsMax);

    // The first failure since the last success.
    private volatile ProbeFailure? _failure;

    // The calls that waited for an election say nothing about speed, so one must have begun after another succeeded.
    // An early success says nothing about the present, so that one must also be among the last of the sample.
    private bool IsDecided => _failure?.Kind == FailureKind.Denied || (_successes.TryPeek(out var first)
        && _successes.Any(one => one.Began >= Math.Max(first.Ended, _end - (2 * _pause))));

    /// <param name="clock">The examination.</param>
    /// <param name="call">Returns null if it succeeded.</param>
    public static Task<TimedCalls> RunAsync(
        ExaminationClock clock, Func<CancellationToken, Task<ProbeFailure?>> call) =>
        new CallTimer(clock, call).RunAsync();

    private async Task<TimedCalls> RunAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(clock.LastRound);
        var calls = new List<Task>();

        // An election drops the calls that wait, and a slow link delays all. So a new call does not wait for the last.
        while (!stop.IsCancellationRequested && (clock.Seconds < _end || !IsDecided))
        {
            calls.Add(_failure?.Kind == FailureKind.Denied ? Task.CompletedTask : TimeAsync(stop.Token));
            await clock.PauseAsync(_pause);
        }

        await stop.CancelAsync();
        await Task.WhenAll(calls);
        double[] seconds = [.. _successes.Select(static one => Math.Round(one.Ended - one.Began, 4))];
        var works = seconds.Length > 0
            && (IsDecided || clock.Seconds - _successes.Last().Ended < SilenceSecondsMax + seconds[^1]);
        return new TimedCalls(seconds, works ? null : _failure);
    }

    private async Task TimeAsync(CancellationToken stop)
    {
        var began = clock.Seconds;
        var failure = await call(stop);
        _failure = failure is null ? null : _failure ?? failure;
        if (failure is null)
        {
            _successes.Enqueue((began, clock.Seconds));
        }
    }
}
