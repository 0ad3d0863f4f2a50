namespace Netcd.Live.Observing;

/// <summary>The time since an examination began, and its deadlines.</summary>
internal sealed class ExaminationClock : IDisposable
{
    // The share of the time after the sample that is kept for the last questions.
    private const double LastRoundShare = 0.35;

    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly CancellationTokenSource _deadline;
    private readonly CancellationTokenSource _lastRound;

    public ExaminationClock(ObserverOptions options, TimeProvider time, CancellationToken cancellation)
    {
        _time = time;
        _began = time.GetTimestamp();
        Start = time.GetUtcNow();
        SampleSeconds = options.Sample.TotalSeconds;
        _deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _deadline.CancelAfter(options.Timeout);
        _lastRound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _lastRound.CancelAfter(options.Timeout - ((options.Timeout - options.Sample) * LastRoundShare));
    }

    public DateTimeOffset Start { get; }

    public double SampleSeconds { get; }

    public double Seconds => Math.Round(_time.GetElapsedTime(_began).TotalSeconds, 4);

    /// <summary>Ends all questions.</summary>
    public CancellationToken Deadline => _deadline.Token;

    /// <summary>Ends the questions that need a quorum, in time to ask each member once more.</summary>
    public CancellationToken LastRound => _lastRound.Token;

    /// <summary>Waits, but not beyond <see cref="LastRound"/>. It does not throw.</summary>
    public async Task PauseAsync(double seconds) =>
        await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, seconds)), _time, LastRound)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose()
    {
        _deadline.Dispose();
        _lastRound.Dispose();
    }
}
