namespace Netcd.Doctor.Observed;

/// <summary>The puts that a watch of all keys saw.</summary>
/// <param name="Seconds">How long the watch ran.</param>
/// <param name="Puts">The number of puts to all keys.</param>
/// <param name="Keys">The keys with the most puts, and those with the most bytes.</param>
/// <param name="Failure">Why there was no watch; null if there was one.</param>
public sealed record WriteSample(
    double Seconds, long Puts, IReadOnlyList<WrittenKey> Keys, ProbeFailure? Failure = null);
