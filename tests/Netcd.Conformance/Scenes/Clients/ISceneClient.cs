namespace Netcd.Conformance.Scenes.Clients;

/// <summary>A client library with its own retries. Calls throw what users of the library would see.</summary>
internal interface ISceneClient : IAsyncDisposable
{
    /// <summary>The deadline of each call.</summary>
    const int CallSeconds = 5;

    /// <summary>The TTL of the lease and of the lock.</summary>
    const int LeaseSeconds = 10;

    /// <summary>The text before a key in etcd.</summary>
    string KeyPrefix => "";

    Task PutAsync(string key, string value);

    /// <summary>Makes a linearizable read. Returns null if the key does not exist.</summary>
    Task<string?> GetAsync(string key);

    /// <summary>
    /// Reports every put under a prefix, from a revision on. Throws if the library gives up the watch, and returns when
    /// it is canceled.
    /// </summary>
    Task WatchAsync(string prefix, long fromRevision, Action<string, long> seen, CancellationToken end);

    /// <summary>Puts a key with a lease that the library renews. Returns the key; null if it has no such feature.</summary>
    Task<string?> HoldLeaseAsync(string key) => Task.FromResult<string?>(null);

    /// <summary>Takes a lock that the library keeps. Returns its key; null if it has no such feature.</summary>
    Task<string?> HoldLockAsync(string name) => Task.FromResult<string?>(null);
}
