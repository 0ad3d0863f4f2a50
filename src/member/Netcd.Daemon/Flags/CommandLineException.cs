namespace Netcd.Daemon.Flags;

/// <summary>
/// The command line is invalid. The process prints the usage and this message to standard error, and exits with code 2.
/// </summary>
internal sealed class CommandLineException(string message) : Exception(message)
{
    /// <summary>Whether the user asked for help, which is not an error.</summary>
    public bool IsHelp { get; init; }
}
