using System.Diagnostics;
using System.Runtime.CompilerServices;
using Netcd.Inspect.Reading;

namespace Netcd.WebConsole.Sources;

/// <summary>
/// Reads from another reader, and reports how much it has read. A long read of a cluster rests twice as long as it
/// works, so that the cluster's clients do not notice it.
/// </summary>
internal sealed class PacedReader(IStoreReader store, bool rests, Func<long, Task> report) : IStoreReader
{
    // The console's own work counts too, because it may run beside a member. Shorter rests delay other clients' puts.
    private const int RestPerWork = 2;
    private const int KeysPerGarbageCheck = 256;
    private const int LargeValueBytes = 16 << 10;

    private static readonly TimeSpan FirstStretch = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Stretch = TimeSpan.FromMilliseconds(100);

    private long _read;
    private long _began = Stopwatch.GetTimestamp();
    private TimeSpan _stretch = FirstStretch;

    public string Name => store.Name;

    public IStoreReader Newest => new PacedReader(store.Newest, rests, report);

    public IReadOnlyList<string> EarlierParts => store.EarlierParts;

    public int UnconfirmedHistories => store.UnconfirmedHistories;

    private bool IsDue => Stopwatch.GetElapsedTime(_began) >= _stretch;

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) => store.GetStateAsync(cancellation);

    public Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation) =>
        store.ReadPageAsync(span, revision, limit, cancellation);

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var key in store.ReadKeysAsync(span, revision, withValues, cancellation))
        {
            Count(key);
            yield return key;
            if (IsDue)
            {
                await PauseAsync(rests, cancellation);
            }
        }
    }

    // A server has more work with a watcher that falls behind, so this never rests.
    public async IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var change in store.ReadChangesAsync(span, first, last, cancellation))
        {
            Count(change.Key);
            yield return change;
            if (IsDue)
            {
                await PauseAsync(isRest: false, cancellation);
            }
        }
    }

    /// <summary>Does nothing, because the source owns the store.</summary>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // A file's key index would make each collection slow.
    private void Count(StoredKey key)
    {
        if ((_read++ % KeysPerGarbageCheck == 0 || key.Value.Length > LargeValueBytes) && rests)
        {
            GarbageLimit.Enforce();
        }
    }

    private async Task PauseAsync(bool isRest, CancellationToken cancellation)
    {
        var worked = Stopwatch.GetElapsedTime(_began);
        await report(_read);
        if (isRest)
        {
            await Task.Delay((worked < FirstStretch ? worked : FirstStretch) * RestPerWork, cancellation);
        }

        (_began, _stretch) = (Stopwatch.GetTimestamp(), Stretch);
    }
}
