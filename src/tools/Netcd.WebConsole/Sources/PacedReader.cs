using System.Diagnostics;
using System.Runtime.CompilerServices;
using Netcd.Inspect.Reading;

namespace Netcd.WebConsole.Sources;

/// <summary>
/// Reads from another reader, and reports how much it has read. A long read of a cluster rests again and again, so that
/// the cluster's clients notice it less.
/// </summary>
/// <param name="store">The other reader.</param>
/// <param name="isAllNetcd">Asks whether all members run netcd; null for a file, which needs no rest.</param>
/// <param name="report">Receives the number of keys and changes so far.</param>
internal sealed class PacedReader(IStoreReader store, Func<Task<bool>>? isAllNetcd, Func<long, Task> report)
    : IStoreReader
{
    private const int KeysPerGarbageCheck = 256;
    private const int LargeValueBytes = 16 << 10;

    private static readonly TimeSpan FirstStretch = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Stretch = TimeSpan.FromMilliseconds(100);

    private long _read;
    private long _began = Stopwatch.GetTimestamp();
    private TimeSpan _stretch = FirstStretch;

    // Null until a rest depends on it, so a short read asks nothing.
    private bool? _isAllNetcd;

    public string Name => store.Name;

    public IStoreReader Newest => new PacedReader(store.Newest, isAllNetcd, report);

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
                await PauseAsync(isRest: true, withValues, cancellation);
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
                await PauseAsync(isRest: false, withValues: true, cancellation);
            }
        }
    }

    /// <summary>Does nothing, because the source owns the store.</summary>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Returns the rest after some work. The console's own counts too: it may run beside a member.</summary>
    /// <remarks>
    /// Only a read of names from netcd is light. With values, or on Go etcd, a shorter rest delays other clients' puts.
    /// </remarks>
    internal static TimeSpan RestAfter(TimeSpan worked, bool isLight) =>
        (worked < FirstStretch ? worked : FirstStretch) * (isLight ? 1 : 2);

    // A file's key index would make each collection slow.
    private void Count(StoredKey key)
    {
        if ((_read++ % KeysPerGarbageCheck == 0 || key.Value.Length > LargeValueBytes) && isAllNetcd is not null)
        {
            GarbageLimit.Enforce();
        }
    }

    private async Task PauseAsync(bool isRest, bool withValues, CancellationToken cancellation)
    {
        var worked = Stopwatch.GetElapsedTime(_began);
        await report(_read);
        if (isRest && isAllNetcd is not null)
        {
            var isLight = !withValues && (_isAllNetcd ??= await isAllNetcd());
            await Task.Delay(RestAfter(worked, isLight), cancellation);
        }

        (_began, _stretch) = (Stopwatch.GetTimestamp(), Stretch);
    }
}
