namespace Netcd.CommandLine;

/// <summary>
/// The command was called incorrectly. The message is shown together with the usage.
/// </summary>
public sealed class UsageException(string message) : Exception(message);
