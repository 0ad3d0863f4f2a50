namespace Netcd.Backup.Stores;

/// <summary>The right to write a backup. Disposing gives it up.</summary>
public interface IWriterLock : IAsyncDisposable
{
    /// <summary>Called before each change of the store.</summary>
    /// <exception cref="IOException">The store cannot confirm the lock now.</exception>
    /// <exception cref="BackupException">Another writer has taken over.</exception>
    Task ConfirmAsync(CancellationToken cancellation);
}
