namespace Netcd.Server.Jobs.Erasing;

/// <summary>An erasure has stopped halfway, which does no harm. The message is for the operator.</summary>
public sealed class EraseException(string message) : Exception(message);
