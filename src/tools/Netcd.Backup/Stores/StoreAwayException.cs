namespace Netcd.Backup.Stores;

/// <summary>The store does not answer, or is overloaded. Unlike a refusal, this usually passes.</summary>
public sealed class StoreAwayException(string message, Exception? inner) : IOException(message, inner);
