using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Inspect.Reading;
using Netcd.Proto.Mvcc;

namespace Netcd.Live;

/// <summary>
/// Finds keys that a cluster no longer has, with the last value that each of them had. The names of deleted keys stay
/// in memory; the values come in pages.
/// </summary>
/// <param name="source">The cluster itself, or a backup.</param>
/// <param name="live">The cluster.</param>
/// <param name="span">The keys to look at.</param>
/// <param name="state">The revisions of the source.</param>
public sealed class DeletedKeys(IStoreReader source, IStoreReader live, KeySpan span, StoreSummary state)
{
    // Each key with the revision of its last deletion.
    private readonly Dictionary<ReadOnlyMemory<byte>, long> _deleted = new(KeyComparer.Instance);

    /// <summary>Returns the keys in the cluster's own history, oldest deletion first.</summary>
    public async IAsyncEnumerable<(long DeletedAt, StoredKey Key)> ReadOwnAsync(
        ClusterReader cluster, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using (var history = new HistoryWatch(cluster, span, state.CompactRevision + 1, state.Revision)
        {
            OnlyDeletions = true,
        })
        {
            await foreach (var change in history.ReadAsync(cancellation))
            {
                if (change.Type == Event.Types.EventType.Delete)
                {
                    // Copy the key, because the event's memory belongs to a whole batch.
                    _deleted[change.Kv.Key.ToByteArray()] = change.Kv.ModRevision;
                }
            }
        }

        await RemovePresentAsync(source, state.Revision, cancellation);
        await foreach (var found in ReadDeletedAsync(_deleted.OrderBy(static one => one.Value), cancellation))
        {
            yield return found;
        }
    }

    /// <summary>Returns the keys that a backup has, with 0 as their deletion, and then those that it had.</summary>
    public async IAsyncEnumerable<(long DeletedAt, StoredKey Key)> ReadBackupAsync(
        bool withHistory, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using (var present = live.ReadKeysAsync(span, 0, withValues: false, cancellation)
            .GetAsyncEnumerator(cancellation))
        {
            var hasMore = await present.MoveNextAsync();
            await foreach (var key in source.ReadKeysAsync(span, state.Revision, withValues: true, cancellation))
            {
                while (hasMore && KeyComparer.Instance.Compare(present.Current.Key, key.Key) < 0)
                {
                    hasMore = await present.MoveNextAsync();
                }

                if (!hasMore || !KeyComparer.Instance.Equals(present.Current.Key, key.Key))
                {
                    yield return (0, key);
                }
            }
        }

        if (!withHistory)
        {
            yield break;
        }

        await foreach (var change in source.ReadChangesAsync(
            span, state.CompactRevision + 1, state.Revision, cancellation))
        {
            if (change.IsDeletion)
            {
                _deleted[change.Key.Key] = change.Revision;
            }
            else
            {
                _deleted.Remove(change.Key.Key);
            }
        }

        // A continuous backup builds a database for a revision, which then serves the earlier ones too.
        await RemovePresentAsync(live, 0, cancellation);
        await foreach (var found in ReadDeletedAsync(_deleted.OrderBy(static one => -one.Value), cancellation))
        {
            yield return found;
        }
    }

    private async Task RemovePresentAsync(IStoreReader store, long revision, CancellationToken cancellation)
    {
        if (_deleted.Count > 0)
        {
            await foreach (var key in store.ReadKeysAsync(span, revision, withValues: false, cancellation))
            {
                _deleted.Remove(key.Key);
            }
        }
    }

    private async IAsyncEnumerable<(long DeletedAt, StoredKey Key)> ReadDeletedAsync(
        IOrderedEnumerable<KeyValuePair<ReadOnlyMemory<byte>, long>> deleted,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        List<KeyAt> keys =
        [
            .. deleted.ThenBy(static one => one.Key, KeyComparer.Instance)
                .Select(static one => new KeyAt(one.Key, one.Value - 1)),
        ];
        await foreach (var (index, found) in source.FindEachAsync(keys, cancellation).Index())
        {
            if (found is not null)
            {
                yield return (keys[index].Revision + 1, found);
            }
        }
    }
}
