namespace Netcd.Ctl.Commands.Kv;

/// <summary>A line in interactive mode asks for an invalid watch. Only this line is rejected.</summary>
internal sealed class WatchLineException(string message) : Exception(message);
