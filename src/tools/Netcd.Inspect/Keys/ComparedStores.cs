using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>The two sides of a comparison: two revisions of one store, or a revision each of two stores.</summary>
public sealed class ComparedStores : IAsyncDisposable
{
    private const int PairsPerPage = 512;

    private readonly IStoreReader _first;
    private readonly IStoreReader? _second;
    private readonly RevisionRange _range;

    internal ComparedStores(IStoreReader first, IStoreReader? second, RevisionRange range) =>
        (_first, _second, _range) = (first, second, range);

    /// <summary>Whether both sides have the same history, so that their revisions can be compared.</summary>
    public bool IsOneStore => _second is null;

    /// <summary>Names the two sides.</summary>
    public string Title => _second is null
        ? $"revision {_range.First} to {_range.Last}"
        : VisibleText.Of($"{_first.Name} (revision {_range.First}) to {_second.Name} (revision {_range.Last})");

    internal RevisionRange Range => _range;

    internal IStoreReader Second => _second ?? _first;

    /// <summary>Compares stores that the caller keeps, so the result must not be disposed.</summary>
    public static ComparedStores Of(IStoreReader first, IStoreReader? second, RevisionRange range) =>
        new(first, second, range);

    /// <param name="first">The first store, which stays open.</param>
    /// <param name="revisions">The text of a <see cref="RevisionRange"/>.</param>
    /// <param name="openSecond">Opens the second store; null to compare two revisions of the first.</param>
    /// <param name="cancellation">Stops reading.</param>
    /// <exception cref="FormatException">The revisions are not valid.</exception>
    public static async Task<ComparedStores> OpenAsync(
        IStoreReader first, string revisions, Func<ValueTask<IStoreReader>>? openSecond, CancellationToken cancellation)
    {
        var state = await first.GetStateAsync(cancellation);
        if (openSecond is null)
        {
            return new ComparedStores(first, second: null, RevisionRange.Parse(revisions, state));
        }

        var second = await openSecond();
        try
        {
            return new ComparedStores(
                first, second, RevisionRange.Parse(revisions, state, await second.GetStateAsync(cancellation)));
        }
        catch
        {
            await second.DisposeAsync();
            throw;
        }
    }

    /// <summary>Merges the key lists of both sides. Its memory does not grow with the span.</summary>
    public IAsyncEnumerable<KeyPair> CompareAsync(KeySpan span, CancellationToken cancellation) =>
        MergeAsync((span, 0), (span, 0), cancellation);

    /// <summary>Merges the keys below one prefix on the first side with those below another on the second.</summary>
    internal IAsyncEnumerable<KeyPair> ComparePrefixesAsync(
        byte[] first, byte[] second, CancellationToken cancellation) =>
        MergeAsync((KeySpan.Prefix(first), first.Length), (KeySpan.Prefix(second), second.Length), cancellation);

    /// <summary>Returns a pair from <see cref="CompareAsync"/> with its values.</summary>
    public async Task<KeyPair> WithValuesAsync(KeyPair pair, CancellationToken cancellation) => new(
        pair.Before is null ? null : await _first.FindAsync(pair.Before.Key, _range.First, cancellation),
        pair.After is null ? null : await Second.FindAsync(pair.After.Key, _range.Last, cancellation));

    /// <summary>The same for many pairs, with requests for each page of them.</summary>
    public async IAsyncEnumerable<KeyPair> WithValuesAsync(
        IAsyncEnumerable<KeyPair> pairs, [EnumeratorCancellation] CancellationToken cancellation)
    {
        // The pairs of two stores have their values already.
        await foreach (var page in pairs.Chunk(IsOneStore ? PairsPerPage : 1).WithCancellation(cancellation))
        {
            var keys = page.SelectMany(pair => new[] { (pair.Before, _range.First), (pair.After, _range.Last) })
                .Where(one => IsOneStore && one.Item1 is not null)
                .Select(static one => new KeyAt(one.Item1!.Key, one.Item2)); // Not null: it has passed the filter.
            await using var values = _first.FindEachAsync([.. keys], cancellation).GetAsyncEnumerator(cancellation);
            foreach (var pair in page)
            {
                yield return IsOneStore ? new(await ValueAsync(pair.Before), await ValueAsync(pair.After)) : pair;
            }

            async ValueTask<StoredKey?> ValueAsync(StoredKey? key) =>
                key is not null && await values.MoveNextAsync() ? values.Current : null;
        }
    }

    public ValueTask DisposeAsync() => _second?.DisposeAsync() ?? ValueTask.CompletedTask;

    // Keys are compared without their first bytes.
    private async IAsyncEnumerable<KeyPair> MergeAsync(
        (KeySpan Span, int Ignored) first,
        (KeySpan Span, int Ignored) second,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var before = _first.ReadKeysAsync(first.Span, _range.First, withValues: !IsOneStore, cancellation)
            .GetAsyncEnumerator(cancellation);
        await using var after = Second.ReadKeysAsync(second.Span, _range.Last, withValues: !IsOneStore, cancellation)
            .GetAsyncEnumerator(cancellation);
        var old = await NextAsync(before);
        var present = await NextAsync(after);
        while (old is not null || present is not null)
        {
            var order = old is null ? 1 : present is null ? -1
                : old.Key.Span[first.Ignored..].SequenceCompareTo(present.Key.Span[second.Ignored..]);
            if (order != 0 || Differ(old!, present!)) // Both exist if the order is 0.
            {
                yield return new KeyPair(order <= 0 ? old : null, order >= 0 ? present : null);
            }

            old = order <= 0 ? await NextAsync(before) : old;
            present = order >= 0 ? await NextAsync(after) : present;
        }
    }

    private static async ValueTask<StoredKey?> NextAsync(IAsyncEnumerator<StoredKey> keys) =>
        await keys.MoveNextAsync() ? keys.Current : null;

    // Two stores can have different values at the same revision, and the same value at different ones.
    private bool Differ(StoredKey old, StoredKey present) => IsOneStore
        ? old.ModRevision != present.ModRevision
        : old.Lease != present.Lease || !old.Value.Span.SequenceEqual(present.Value.Span);
}
