using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>A running store that gets keys back.</summary>
public interface IRestoreTarget
{
    /// <summary>Reads the store.</summary>
    IStoreReader Reader { get; }

    /// <summary>The number of keys that were written.</summary>
    long Restored { get; }

    /// <summary>Keys that were not written, because somebody else created them in the meantime.</summary>
    IReadOnlyList<ReadOnlyMemory<byte>> Skipped { get; }

    /// <summary>
    /// Creates an object unless it exists, with its lease if that still runs. Several are written at once, in order.
    /// </summary>
    Task AddAsync(StoredKey key, CancellationToken cancellation);

    /// <summary>Writes all keys that were added.</summary>
    Task FlushAsync(CancellationToken cancellation);

    /// <summary>Replaces a value. Returns false if the key has changed since it was read.</summary>
    Task<bool> TryReplaceAsync(StoredKey read, ReadOnlyMemory<byte> value, CancellationToken cancellation);
}
