namespace Netcd.Doctor.Results;

/// <param name="Text">What to do, as a sentence.</param>
/// <param name="Command">A line for a shell, with all names quoted; null if no command does it.</param>
public sealed record Remedy(string Text, string? Command = null);
