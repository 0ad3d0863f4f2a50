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
    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(1);

    private long _read;
    private long _began = Stopwatch.GetTimestamp();
    private TimeSpan _stretch = FirstStretch;

    // The part of this stretch in which the store was working.
    private TimeSpan _waited;

    // Null until the first rest, so a short read asks nothing.
    private bool? _isAllNetcd;

    public string Name => store.Name;

    public IStoreReader Newest => new PacedReader(store.Newest, isAllNetcd, report);

    public IReadOnlyList<string> EarlierParts => store.EarlierParts;

    public int UnconfirmedHistories => store.UnconfirmedHistories;

    private bool IsDue => Stopwatch.GetElapsedTime(_began) >= _stretch;

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) =>
        TimedAsync(store.GetStateAsync(cancellation));

    public Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation) =>
        TimedAsync(new ValueTask<CountedKeys>(store.ReadPageAsync(span, revision, limit, cancellation))).AsTask();

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var keys =
            store.ReadKeysAsync(span, revision, withValues, cancellation).GetAsyncEnumerator(cancellation);
        while (await TimedAsync(keys.MoveNextAsync()))
        {
            Count(keys.Current);
            yield return keys.Current;
            if (IsDue)
            {
                await PauseAsync(isRest: true, cancellation);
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

    /// <summary>Returns the rest after a stretch.</summary>
    /// <remarks>
    /// netcd gets half of the time for itself, and the console's own work counts as that. At this pace, Go etcd would
    /// delay its puts up to twice as much, so there the rest is twice the whole stretch.
    /// </remarks>
    internal static TimeSpan RestAfter(TimeSpan stretch, TimeSpan waited, bool isAllNetcd) => TimeSpan.FromTicks(
        Math.Clamp((isAllNetcd ? waited - (stretch - waited) : stretch * 2).Ticks, 0, RestMax.Ticks));

    private async ValueTask<T> TimedAsync<T>(ValueTask<T> next)
    {
        if (next.IsCompleted)
        {
            return await next;
        }

        var began = Stopwatch.GetTimestamp();
        var result = await next;
        _waited += Stopwatch.GetElapsedTime(began);
        return result;
    }

    // A file's key index would make each collection slow.
    private void Count(StoredKey key)
    {
        if ((_read++ % KeysPerGarbageCheck == 0 || key.Value.Length > LargeValueBytes) && isAllNetcd is not null)
        {
            GarbageLimit.Enforce();
        }
    }

    private async Task PauseAsync(bool isRest, CancellationToken cancellation)
    {
        await report(_read);
        if (isRest && isAllNetcd is not null)
        {
            var stretch = Stopwatch.GetElapsedTime(_began);
            _isAllNetcd ??= await isAllNetcd();
            await Task.Delay(RestAfter(stretch, _waited, _isAllNetcd.Value), cancellation);
        }

        (_began, _stretch, _waited) = (Stopwatch.GetTimestamp(), Stretch, TimeSpan.Zero);
    }
}
