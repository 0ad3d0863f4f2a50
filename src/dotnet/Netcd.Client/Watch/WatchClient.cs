using System.Runtime.CompilerServices;

namespace Netcd.Client;

/// <summary>
/// Receives changes of keys, from now on or from an earlier revision. All watches of a client share one stream. If it
/// breaks, they continue at another endpoint after the last received revision, without losing or repeating an event.
/// </summary>
/// <example>
/// <code>
/// await foreach (var batch in client.Watch.WatchAsync("users/", new WatchOptions { IsPrefix = true }, stop))
/// {
///     foreach (var change in batch.Events)
///     {
///         Console.WriteLine($"{change.Type} {change.Kv.Key.ToStringUtf8()} at {change.Kv.ModRevision}");
///     }
/// }
/// </code>
/// </example>
public sealed class WatchClient : IWatchClient
{
    private static readonly WatchOptions DefaultOptions = new();

    private readonly EtcdClient _client;

    internal WatchClient(EtcdClient client) => _client = client;

    /// <inheritdoc/>
    public async IAsyncEnumerable<WatchResponse> WatchAsync(
        EtcdBytes key, WatchOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var watcher = await OpenAsync(key, options, cancellationToken).ConfigureAwait(false);
        await using (watcher.ConfigureAwait(false))
        {
            await foreach (var batch in watcher.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                yield return batch;
            }
        }
    }

    /// <inheritdoc cref="IWatchClient.OpenAsync(EtcdBytes, WatchOptions, CancellationToken)"/>
    public Task<EtcdWatcher> OpenAsync(
        EtcdBytes key, WatchOptions? options = null, CancellationToken cancellationToken = default) =>
        OpenAsync(
            (options ?? DefaultOptions).ToRequest(key), options is { CreatedNotify: true }, cancellationToken);

    /// <inheritdoc cref="IWatchClient.OpenAsync(WatchCreateRequest, CancellationToken)"/>
    public Task<EtcdWatcher> OpenAsync(WatchCreateRequest request, CancellationToken cancellationToken = default) =>
        OpenAsync(request.Clone(), createdNotify: false, cancellationToken);

    /// <inheritdoc/>
    public Task RequestProgressAsync(CancellationToken cancellationToken = default) =>
        _client.Core.RequestProgressAsync(_client.Settings, cancellationToken);

    async Task<IEtcdWatcher> IWatchClient.OpenAsync(
        EtcdBytes key, WatchOptions? options, CancellationToken cancellationToken) =>
        await OpenAsync(key, options, cancellationToken).ConfigureAwait(false);

    async Task<IEtcdWatcher> IWatchClient.OpenAsync(WatchCreateRequest request, CancellationToken cancellationToken) =>
        await OpenAsync(request, cancellationToken).ConfigureAwait(false);

    private async Task<EtcdWatcher> OpenAsync(
        WatchCreateRequest request, bool createdNotify, CancellationToken cancellationToken)
    {
        var watcher = Begin(request, createdNotify);
        try
        {
            return await _client.Core.Caller.UnlessOutageAsync(
                _client.Settings, watcher.CreatedAsync, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await watcher.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private EtcdWatcher Begin(WatchCreateRequest request, bool createdNotify) =>
        _client.Core.BeginWatch(
            _client.Settings, _client.KeySpace?.Inside(request) ?? request, _client.KeySpace, createdNotify);
}
