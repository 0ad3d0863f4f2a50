namespace Netcd.Doctor.Stopped;

/// <summary>Whether the user that the member runs as may use its files.</summary>
/// <param name="User">That user's name or number.</param>
/// <param name="Reason">How the user is known, as a sentence.</param>
/// <param name="Denied">The files and folders that the user may not read and write, each with its owner.</param>
public sealed record ObservedAccess(string User, string Reason, IReadOnlyList<string> Denied);
