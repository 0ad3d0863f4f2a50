namespace Netcd.Offline;

/// <summary>
/// The operation was refused or failed. The message is for the operator, and is etcd's if etcd has one.
/// </summary>
public sealed class OfflineException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Whether another process has locked the database file, so that a later attempt may succeed.</summary>
    internal bool IsLocked { get; init; }
}
