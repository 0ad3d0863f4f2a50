using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>A key that differs between two revisions of one store.</summary>
/// <remarks>
/// In a comparison by changes, the first change of a key tells whether it existed, and the last whether it exists.
/// </remarks>
/// <param name="Key">The key.</param>
/// <param name="Existed">Whether it existed at the first revision.</param>
/// <param name="Exists">Whether it exists at the second one.</param>
public sealed record ChangedKey(ReadOnlyMemory<byte> Key, bool Existed, bool Exists)
{
    /// <summary>Returns the keys that <see cref="ComparedStores"/> finds, in order.</summary>
    /// <remarks>A few changes are read much sooner than all keys twice, so this tries the changes first.</remarks>
    /// <param name="reader">The store.</param>
    /// <param name="span">The keys to look at.</param>
    /// <param name="range">The revisions, which the store must have.</param>
    /// <param name="changesMax">With more revisions or changes than this, the lists of keys are compared.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static async IAsyncEnumerable<ChangedKey> ReadAsync(
        IStoreReader reader, KeySpan span, RevisionRange range, int changesMax,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (range.Last - range.First <= changesMax
            && await FollowAsync(reader, span, range, changesMax, cancellation) is { } few)
        {
            foreach (var key in few.Values.Where(static key => key.Existed || key.Exists))
            {
                yield return key;
            }

            yield break;
        }

        await using var stores = new ComparedStores(reader, second: null, range);
        await foreach (var pair in stores.CompareAsync(span, cancellation))
        {
            yield return new ChangedKey(pair.Key, pair.Before is not null, pair.After is not null);
        }
    }

    private static async Task<SortedDictionary<ReadOnlyMemory<byte>, ChangedKey>?> FollowAsync(
        IStoreReader reader, KeySpan span, RevisionRange range, int changesMax, CancellationToken cancellation)
    {
        var keys = new SortedDictionary<ReadOnlyMemory<byte>, ChangedKey>(KeyComparer.Instance);
        await foreach (var change in reader.ReadChangesAsync(span, range.First + 1, range.Last, cancellation))
        {
            if (changesMax-- == 0)
            {
                return null;
            }

            var known = keys.GetValueOrDefault(change.Key.Key)
                ?? new ChangedKey(change.Key.Key.ToArray(), change.IsDeletion || change.Key.Version > 1, false);
            keys[known.Key] = known with { Exists = !change.IsDeletion };
        }

        // Changes that were compacted in the meantime are left out without an error.
        return (await reader.GetStateAsync(cancellation)).CompactRevision <= range.First ? keys : null;
    }
}
