namespace Netcd.TestKit;

/// <summary>This machine lacks something that a test needs. The test is left out, and listed with the message.</summary>
public sealed class MissingNeedException(string message) : Exception(message);
