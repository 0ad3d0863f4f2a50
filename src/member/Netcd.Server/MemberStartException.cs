namespace Netcd.Server;

/// <summary>The member cannot start with the given flags and data. The message is for the operator.</summary>
public sealed class MemberStartException(string message) : Exception(message);
