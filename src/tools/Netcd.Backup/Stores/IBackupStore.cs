namespace Netcd.Backup.Stores;

/// <summary>
/// Holds the files of a continuous backup. Names are relative, and have at most one slash. Thread safe. A store that
/// fails or cannot be reached throws <see cref="IOException"/>; the call may be repeated.
/// </summary>
public interface IBackupStore : IDisposable
{
    /// <summary>The directory or URL, as the user gave it.</summary>
    string Location { get; }

    /// <summary>Whether each write costs money or leaves a version, so an idle writer should write rarely.</summary>
    bool HasCostlyWrites => false;

    /// <summary>Returns all files in any order; none if the location does not exist yet.</summary>
    Task<IReadOnlyList<StoredFile>> ListAsync(CancellationToken cancellation);

    /// <summary>Returns the length of a file; null if there is no such file.</summary>
    Task<long?> LengthAsync(string name, CancellationToken cancellation);

    /// <summary>Opens a file to read it from start to end. Reads may block.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    Task<Stream> OpenAsync(string name, CancellationToken cancellation);

    /// <summary>Creates or replaces a file. It appears whole or not at all, and is durable on return.</summary>
    /// <param name="name">The file.</param>
    /// <param name="content">A stream that can seek. It is read from its start.</param>
    /// <param name="cancellation">Stops writing.</param>
    Task PutAsync(string name, Stream content, CancellationToken cancellation);

    /// <summary>Deletes a file if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellation);

    /// <summary>Makes this process the only writer, and removes what an earlier one left unfinished.</summary>
    /// <param name="holder">Describes this process to others that want the lock.</param>
    /// <param name="cancellation">Stops waiting for the lock of a writer that has ended.</param>
    /// <exception cref="BackupException">Another writer is running.</exception>
    Task<IWriterLock> LockAsync(string holder, CancellationToken cancellation);
}
