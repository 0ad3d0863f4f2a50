namespace Netcd.Base;

/// <summary>
/// A bug in this program violated an <see cref="Invariant"/>. Only the loops catch this exception, to stop the process.
/// </summary>
public sealed class InvariantException(string message) : Exception(message);
