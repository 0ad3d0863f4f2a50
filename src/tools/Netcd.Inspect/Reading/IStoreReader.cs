using System.Runtime.CompilerServices;

namespace Netcd.Inspect.Reading;

/// <summary>A store to read: a running cluster, a stopped member's data directory, or a backup.</summary>
/// <remarks>Every method throws <see cref="StoreReadException"/> for a failure to report to the user.</remarks>
public interface IStoreReader : IAsyncDisposable
{
    /// <summary>The endpoints or the path, as the user gave them.</summary>
    string Name { get; }

    /// <summary>
    /// The store with its newest state. It is another one only for an earlier moment of a continuous backup. The caller
    /// does not dispose it.
    /// </summary>
    IStoreReader Newest => this;

    /// <summary>
    /// The parts of a continuous backup that lie before a gap, newest first. Each text names the revisions and the
    /// flags that select them.
    /// </summary>
    IReadOnlyList<string> EarlierParts => [];

    /// <summary>
    /// How many reads of changes have ended without the server's confirmation. Such a read does not prove that a change
    /// never happened.
    /// </summary>
    int UnconfirmedHistories => 0;

    ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation);

    /// <summary>
    /// Returns the keys of a span in key order, all as of one revision. It reads in pages, so its memory does not grow
    /// with the span.
    /// </summary>
    /// <param name="span">The keys to read.</param>
    /// <param name="revision">The revision; 0 means the latest when the call starts.</param>
    /// <param name="withValues">Whether to read the values too; without them they are empty.</param>
    /// <param name="cancellation">Stops reading.</param>
    IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, CancellationToken cancellation);

    /// <summary>
    /// Returns each of many keys with its value, in their order; null for one that does not exist. A cluster gets one
    /// request for a page of them.
    /// </summary>
    async IAsyncEnumerable<StoredKey?> FindEachAsync(
        IReadOnlyList<KeyAt> keys, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var (key, revision) in keys)
        {
            yield return await this.FindAsync(key, revision, cancellation);
        }
    }

    /// <summary>Returns the first keys of a span, and counts all. With a limit of 0, it only counts.</summary>
    async Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation)
    {
        revision = revision == 0 ? (await GetStateAsync(cancellation)).Revision : revision;
        var (keys, count) = (new List<StoredKey>(), 0L);
        await foreach (var key in ReadKeysAsync(span, revision, withValues: false, cancellation))
        {
            if (count++ < limit)
            {
                keys.Add(key);
            }
        }

        return new CountedKeys(keys, count, revision);
    }

    /// <summary>
    /// Returns the changes of a span from one revision to another, both included, oldest first. Changes up to
    /// <see cref="StoreSummary.CompactRevision"/> are left out, because compaction has removed most of them: read the
    /// keys at that revision instead.
    /// </summary>
    IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, CancellationToken cancellation);
}
