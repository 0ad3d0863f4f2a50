namespace Netcd.CommandLine;

/// <summary>
/// The reader of standard output has closed it. The program ends without a message, as if ended by SIGPIPE.
/// </summary>
public sealed class BrokenPipeException(Exception reason) : Exception("broken pipe", reason);
