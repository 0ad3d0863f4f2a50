using System.Runtime.CompilerServices;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>Reads the changes of a key that are still in the store.</summary>
public static class HistoryQuery
{
    /// <summary>Returns the changes oldest first, beginning with the value that the last compaction left.</summary>
    /// <exception cref="StoreReadException">There is none. The message says which revisions were searched.</exception>
    public static async IAsyncEnumerable<KeyChange> ReadAsync(
        IStoreReader reader, ReadOnlyMemory<byte> key, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var state = await reader.GetStateAsync(cancellation);
        var oldest =
            state.CompactRevision > 0 ? await reader.FindAsync(key, state.CompactRevision, cancellation) : null;
        if (oldest is not null)
        {
            yield return new KeyChange(oldest.ModRevision, IsDeletion: false, oldest);
        }

        var (isEmpty, unconfirmed) = (oldest is null, reader.UnconfirmedHistories);
        await foreach (var change in reader.ReadChangesAsync(
            KeySpan.Single(key), state.CompactRevision + 1, state.Revision, cancellation))
        {
            isEmpty = false;
            yield return change;
        }

        if (isEmpty)
        {
            throw new StoreReadException(
                reader.UnreadParts() is { Length: > 0 } parts
                    ? $"the key did not exist in revisions {Math.Max(state.CompactRevision, 1)} to "
                        + $"{state.Revision}{parts}"
                : reader.UnconfirmedHistories > unconfirmed
                    ? "no change of the key was found, but the history may be incomplete"
                : state.CompactRevision == 0 ? "the key never existed"
                : $"the key has not existed since revision {state.CompactRevision}; "
                    + "older revisions have been compacted");
        }
    }
}
