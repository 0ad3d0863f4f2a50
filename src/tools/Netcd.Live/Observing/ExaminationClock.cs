namespace Netcd.Live.Observing;

/// <summary>The time since an examination began, and its deadlines.</summary>
internal sealed class ExaminationClock : IDisposable
{
    // The share of the time after the sample that is kept for the last questions.
    private const double LastRoundShare = 0.35;
    private const double LateSampleShare = 0.7;

    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly TimeSpan _guessTime;
    private readonly List<CancellationTokenSource> _sources = [];

    public ExaminationClock(ObserverOptions options, TimeProvider time, CancellationToken cancellation)
    {
        CancellationToken After(TimeSpan span)
        {
            _sources.Add(CancellationTokenSource.CreateLinkedTokenSource(cancellation));
            _sources[^1].CancelAfter(span);
            return _sources[^1].Token;
        }

        _time = time;
        _began = time.GetTimestamp();
        _guessTime = options.Timeout / 4;
        Start = time.GetUtcNow();
        SampleSeconds = options.Sample.TotalSeconds;
        var rest = options.Timeout - options.Sample;
        FirstRoundEnd = After(TimeSpan.FromTicks(Math.Min(options.Sample.Ticks, rest.Ticks) / 2));
        Halfway = After(options.Timeout / 2);
        LastRound = After(options.Timeout - (rest * LastRoundShare));
        LastRoundSeconds = rest.TotalSeconds * LastRoundShare;
        Deadline = After(options.Timeout);
    }

    public DateTimeOffset Start { get; }

    public DateTimeOffset Now => _time.GetUtcNow();

    public double SampleSeconds { get; }

    /// <summary>The time between <see cref="LastRound"/> and <see cref="Deadline"/>.</summary>
    public double LastRoundSeconds { get; }

    public double Seconds => Math.Round(_time.GetElapsedTime(_began).TotalSeconds, 4);

    /// <summary>Ends the wait for silent members before the others get their next questions.</summary>
    public CancellationToken FirstRoundEnd { get; }

    /// <summary>Ends the first questions that may hang, so that the later ones get time too.</summary>
    public CancellationToken Halfway { get; }

    /// <summary>Ends the questions that need a quorum, in time to ask each member once more.</summary>
    public CancellationToken LastRound { get; }

    /// <summary>Ends all questions.</summary>
    public CancellationToken Deadline { get; }

    /// <summary>Ends a question that is sent now and may get no answer, before it uses up the sample.</summary>
    public CancellationTokenSource LimitGuess()
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(LastRound);
        limit.CancelAfter(_guessTime);
        return limit;
    }

    /// <summary>Returns when a sample ends that begins now. One that begins late still gets most of its time.</summary>
    public double EndOfSample() => Math.Max(SampleSeconds, Seconds + (SampleSeconds * LateSampleShare));

    /// <summary>Waits, but not beyond <see cref="LastRound"/>. It does not throw.</summary>
    public async Task PauseAsync(double seconds) =>
        await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, seconds)), _time, LastRound)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose() => _sources.ForEach(static source => source.Dispose());
}
