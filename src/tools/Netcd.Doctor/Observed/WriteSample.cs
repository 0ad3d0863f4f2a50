namespace Netcd.Doctor.Observed;

/// <summary>The puts that a watch of all keys saw.</summary>
/// <param name="Seconds">How long the watch ran.</param>
/// <param name="Puts">The number of puts to all keys.</param>
/// <param name="Keys">The keys with the most puts, and those with the most bytes.</param>
/// <param name="Failure">Why there was no watch; null if there was one.</param>
public sealed record WriteSample(
    double Seconds, long Puts, IReadOnlyList<WrittenKey> Keys, ProbeFailure? Failure = null);

/// <param name="Key">The key, with escapes for bytes that are not text.</param>
/// <param name="Puts">How often it was written.</param>
/// <param name="Bytes">The size of those keys and values together.</param>
public sealed record WrittenKey(string Key, long Puts, long Bytes);
