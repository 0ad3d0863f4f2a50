namespace Netcd.Doctor.Observed;

/// <summary>The results of repeating one call.</summary>
/// <param name="Seconds">The duration of each call that succeeded.</param>
/// <param name="Failure">Why the last calls failed; null if they did not, whatever happened to earlier ones.</param>
public sealed record TimedCalls(IReadOnlyList<double> Seconds, ProbeFailure? Failure = null)
{
    /// <summary>Whether the call worked at the end of the sample.</summary>
    internal bool Works() => Seconds.Count > 0 && Failure is null;
}
