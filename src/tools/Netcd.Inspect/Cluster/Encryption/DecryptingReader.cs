using Netcd.Base;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Encryption;

/// <summary>Reads from another reader, and adds the plain bytes to values that an API server encrypted.</summary>
/// <param name="store">The reader. The caller disposes it.</param>
/// <param name="config">The keys; null to decrypt nothing.</param>
public sealed class DecryptingReader(IStoreReader store, EncryptionConfig? config) : IStoreReader
{
    private string? _firstFailure;

    public string Name => store.Name;

    public IStoreReader Newest => new DecryptingReader(store.Newest, config);

    public IReadOnlyList<string> EarlierParts => store.EarlierParts;

    public int UnconfirmedHistories => store.UnconfirmedHistories;

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) => store.GetStateAsync(cancellation);

    public IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, CancellationToken cancellation) =>
        store.ReadKeysAsync(span, revision, withValues, cancellation).Select(Decrypt);

    public IAsyncEnumerable<StoredKey?> FindEachAsync(IReadOnlyList<KeyAt> keys, CancellationToken cancellation) =>
        store.FindEachAsync(keys, cancellation).Select(key => key is null ? null : Decrypt(key));

    public Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation) =>
        store.ReadPageAsync(span, revision, limit, cancellation);

    public IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, CancellationToken cancellation) =>
        store.ReadChangesAsync(span, first, last, cancellation)
            .Select(change => change with { Key = Decrypt(change.Key) });

    /// <exception cref="StoreReadException">A value that was read could not be decrypted.</exception>
    public void RequireAllDecrypted()
    {
        if (_firstFailure is not null)
        {
            throw new StoreReadException(_firstFailure);
        }
    }

    /// <summary>For a command that has reported the failures itself.</summary>
    public void ForgetFailures() => _firstFailure = null;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public StoredKey Decrypt(StoredKey key)
    {
        var result = config?.Decrypt(key) ?? key;
        if (result.DecryptionProblem is { } problem)
        {
            _firstFailure ??= $"cannot decrypt {VisibleText.Of(key.Key.Span)}: {problem}";
        }

        return result;
    }
}
