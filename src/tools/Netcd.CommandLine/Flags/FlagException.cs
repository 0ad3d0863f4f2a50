namespace Netcd.CommandLine.Flags;

/// <summary>A flag does not exist, has no value, or has an invalid one. The message is pflag's.</summary>
public sealed class FlagException(string message) : Exception(message);
