namespace Netcd.Base.Metrics;

/// <summary>Measures how long each phase of some work takes, in one histogram for each phase. Thread safe.</summary>
/// <param name="time">Clock.</param>
/// <param name="phases">The histograms in the order of the phases; null for a phase that is not recorded.</param>
public sealed class PhaseTimer(TimeProvider time, params Histogram?[] phases)
{
    /// <summary>Starts the first phase. Without a timer, nothing is measured.</summary>
    public static PhaseTiming Start(PhaseTimer? timer) => new(timer, timer?.Now ?? 0);

    internal long Now => time.GetTimestamp();

    internal void Observe(int phase, long began, long ended) =>
        phases[phase]?.Observe(time.GetElapsedTime(began, ended).TotalSeconds);
}
