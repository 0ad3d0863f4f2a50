namespace Netcd.Client;

/// <summary>Receives changes of keys. <see cref="WatchClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// watch.WatchAsync("users/").ReturnsForAnyArgs(batches.Reader.ReadAllAsync());
/// </code>
/// </example>
public interface IWatchClient
{
    /// <summary>
    /// Returns the changes of a key, or of the range that the options select. The watch ends when the caller stops
    /// reading or cancels it.
    /// </summary>
    /// <exception cref="CompactedException">Revisions that the watch needs have been compacted.</exception>
    /// <exception cref="EtcdException">The server rejected the watch.</exception>
    IAsyncEnumerable<WatchResponse> WatchAsync(
        EtcdBytes key, WatchOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Opens a watch, and returns when the server has created it. Every change after
    /// <see cref="EtcdWatcher.CreatedRevision"/> is then certain to be received.
    /// </summary>
    Task<IEtcdWatcher> OpenAsync(
        EtcdBytes key, WatchOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Opens a watch with etcd's request message. The client replaces the watch ID in it.</summary>
    Task<IEtcdWatcher> OpenAsync(WatchCreateRequest request, CancellationToken cancellationToken = default);

    /// <summary>
    /// Requests a progress notification for all watches of this client with the same settings. Each watch receives a
    /// batch without events once it has all changes up to the revision in the batch's header.
    /// </summary>
    Task RequestProgressAsync(CancellationToken cancellationToken = default);
}
