namespace Netcd.Daemon.Discovery;

/// <summary>
/// The key space of the etcd cluster that serves as discovery service. Methods throw <see cref="RegistryException"/> if
/// it cannot be reached or rejects a request. The request may then be repeated.
/// </summary>
internal interface IRegistry : IDisposable
{
    Task<RegistryView> GetAsync(string key, bool isPrefix, CancellationToken cancellation);

    Task PutAsync(string key, string value, CancellationToken cancellation);

    /// <summary>
    /// Returns the keys that are written under a prefix from a revision on, until the connection ends.
    /// </summary>
    IAsyncEnumerable<RegistryEntry> WatchAsync(string prefix, long fromRevision, CancellationToken cancellation);
}
