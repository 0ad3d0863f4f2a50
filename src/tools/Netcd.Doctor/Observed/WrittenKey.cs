namespace Netcd.Doctor.Observed;

/// <param name="Key">The key, with escapes for bytes that are not text.</param>
/// <param name="Puts">How often it was written.</param>
/// <param name="Bytes">The size of those keys and values together.</param>
public sealed record WrittenKey(string Key, long Puts, long Bytes);
