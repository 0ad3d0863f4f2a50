using System.Runtime.CompilerServices;
using Netcd.Inspect.Reading;

namespace Netcd.Live.Reclaiming;

/// <summary>
/// Passes keys on until a deadline or an error, so that a query returns the sums of a part. It also notes the keys
/// with the most writes.
/// </summary>
internal sealed class ScanReader(IStoreReader store, StoreSummary state, CancellationToken deadline) : IStoreReader
{
    private const int RewrittenMax = 3;

    private readonly PriorityQueue<RewrittenKey, long> _rewritten = new();

    public string Name => store.Name;

    /// <summary>Why the keys ended early; null if they did not.</summary>
    public string? Failure { get; private set; }

    public IReadOnlyList<RewrittenKey> Rewritten =>
        [.. _rewritten.UnorderedItems.Select(static item => item.Element).OrderByDescending(static key => key.Writes)];

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) => ValueTask.FromResult(state);

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var keys = store.ReadKeysAsync(span, revision, withValues, deadline).GetAsyncEnumerator(deadline);
        while (await TryMoveAsync(keys, cancellation))
        {
            var key = keys.Current;
            if (key.Version > 1 && key.ModRevision > state.CompactRevision)
            {
                _rewritten.Enqueue(new RewrittenKey(key.Key.ToArray(), key.Version, key.Value.Length), key.Version);
                if (_rewritten.Count > RewrittenMax)
                {
                    _rewritten.Dequeue();
                }
            }

            yield return key;
        }
    }

    public IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, CancellationToken cancellation) =>
        store.ReadChangesAsync(span, first, last, cancellation);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async ValueTask<bool> TryMoveAsync(IAsyncEnumerator<StoredKey> keys, CancellationToken cancellation)
    {
        try
        {
            return await keys.MoveNextAsync();
        }
        catch (Exception problem) when (problem is StoreReadException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            Failure = problem is StoreReadException ? problem.Message : ContentScan.OutOfTime;
            return false;
        }
    }
}
