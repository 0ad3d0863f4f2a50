namespace Netcd.Backup;

/// <summary>A continuous backup cannot be read or written. The message is meant for the user.</summary>
public class BackupException(string message, Exception? inner = null) : Exception(message, inner);
