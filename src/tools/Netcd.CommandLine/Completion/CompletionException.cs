namespace Netcd.CommandLine.Completion;

/// <summary>The command line to complete already contains an error.</summary>
internal sealed class CompletionException(string message) : Exception(message);
