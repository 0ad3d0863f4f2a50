namespace Netcd.Doctor.Observed;

/// <summary>The results of repeating one call.</summary>
/// <param name="Seconds">The duration of each call that succeeded.</param>
/// <param name="Failure">Why the others failed; null if none did.</param>
public sealed record TimedCalls(IReadOnlyList<double> Seconds, ProbeFailure? Failure = null);
