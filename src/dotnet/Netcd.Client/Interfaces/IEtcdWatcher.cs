namespace Netcd.Client;

/// <summary>An open watch. <see cref="EtcdWatcher"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// watcher.ReadAllAsync().Returns(batches.Reader.ReadAllAsync());
/// </code>
/// </example>
public interface IEtcdWatcher : IAsyncDisposable
{
    /// <summary>The store's revision when the watch was created. The watch returns all later changes.</summary>
    long CreatedRevision { get; }

    /// <summary>Reads batches of events until the watch fails or the caller cancels.</summary>
    /// <exception cref="CompactedException">Revisions that the watch needs have been compacted.</exception>
    /// <exception cref="EtcdException">The server rejected or ended the watch.</exception>
    IAsyncEnumerable<WatchResponse> ReadAllAsync(CancellationToken cancellationToken = default);
}
