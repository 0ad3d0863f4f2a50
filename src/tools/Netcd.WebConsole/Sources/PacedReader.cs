using System.Diagnostics;
using System.Runtime.CompilerServices;
using Netcd.Inspect.Reading;

namespace Netcd.WebConsole.Sources;

/// <summary>
/// Reads from another reader, and reports how much it has read. A long read of a cluster leaves it alone for as long as
/// it has waited for it, up to a second at a time, so that the cluster's clients do not notice it.
/// </summary>
internal sealed class PacedReader(IStoreReader store, bool rests, Func<long, Task> report) : IStoreReader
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

    public string Name => store.Name;

    public IStoreReader Newest => new PacedReader(store.Newest, rests, report);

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

    /// <summary>Returns the rest after a stretch. The console's own work in it has been a rest for the store.</summary>
    internal static TimeSpan RestAfter(TimeSpan stretch, TimeSpan waited) =>
        TimeSpan.FromTicks(Math.Clamp((waited - (stretch - waited)).Ticks, 0, RestMax.Ticks));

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
        if ((_read++ % KeysPerGarbageCheck == 0 || key.Value.Length > LargeValueBytes) && rests)
        {
            GarbageLimit.Enforce();
        }
    }

    private async Task PauseAsync(bool isRest, CancellationToken cancellation)
    {
        await report(_read);
        if (isRest)
        {
            await Task.Delay(RestAfter(Stopwatch.GetElapsedTime(_began), _waited), cancellation);
        }

        (_began, _stretch, _waited) = (Stopwatch.GetTimestamp(), Stretch, TimeSpan.Zero);
    }
}
