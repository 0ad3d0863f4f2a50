using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Past;

/// <summary>Like <see cref="KeySizes"/>, with the old revisions. A row's name is its prefix in Latin-1.</summary>
public sealed record PastSizes(
    StoreSummary State, PastRow Total, IReadOnlyList<PastRow> Folders, long OtherFolders, PastRow Others)
{
    /// <summary>The bytes of the database that no revision takes up; 0 unless all keys were read.</summary>
    public long OverheadBytes { get; private init; }

    public static Task<PastSizes> ReadAsync(
        IStoreReader reader, ReadOnlyMemory<byte> prefix, int depth, CancellationToken cancellation) =>
        ReadAsync(reader, prefix, (depth, WithKeys: false), PastTally.UsualRowsMax, cancellation);

    /// <param name="reader">The store.</param>
    /// <param name="prefix">The prefix of all keys.</param>
    /// <param name="levels">With keys, each key above the depth has a row of its own.</param>
    /// <param name="rowsMax">The most rows in memory. More folders with old revisions take several reads.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static async Task<PastSizes> ReadAsync(
        IStoreReader reader, ReadOnlyMemory<byte> prefix, (int Depth, bool WithKeys) levels, int rowsMax,
        CancellationToken cancellation)
    {
        var (depth, withKeys) = levels;
        var state = await reader.GetStateAsync(cancellation);
        var rows = new RankedRows(KeySizes.FoldersMax, static row => row.Bytes + row.OldBytes);
        await foreach (var row in CountAsync(reader, KeySpan.Prefix(prefix), state, FolderOf, rowsMax, cancellation))
        {
            rows.Add(row);
        }

        return new PastSizes(state, rows.Total, depth == 0 ? [] : [.. rows.Sorted], rows.OtherRows, rows.Others)
        {
            OverheadBytes =
                prefix.IsEmpty ? Math.Max(0, state.DatabaseBytes - rows.Total.Bytes - rows.Total.OldBytes) : 0,
        };

        string FolderOf(StoredKey key) => FolderSizes.FolderLength(key.Key.Span, prefix.Length, depth) is var length
            && withKeys && length == FolderSizes.FolderLength(key.Key.Span, prefix.Length, depth - 1)
                ? Encoding.Latin1.GetString(key.Key.Span)
                : Encoding.Latin1.GetString(key.Key.Span[..length]);
    }

    // If the folders do not fit into memory, only those with old revisions need to.
    private static async IAsyncEnumerable<PastRow> CountAsync(
        IStoreReader reader, KeySpan span, StoreSummary state, Func<StoredKey, string> folderOf, int rowsMax,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var all = new PastTally(reader, KindTable.BuiltIn, folderOf, rowsMax) { GivesUp = true };
        await foreach (var row in all.CountAsync([span], state, cancellation))
        {
            yield return row;
        }

        if (!all.HasGivenUp)
        {
            yield break;
        }

        var unchanged = new UnchangedFolders(reader, span, state, folderOf);
        await foreach (var row in unchanged.CountAsync(cancellation))
        {
            yield return row;
        }

        var changed = new PastTally(
            reader, KindTable.BuiltIn, key => folderOf(key) is var name && unchanged.IsLeftOut(name) ? name : null,
            rowsMax);
        await foreach (var row in changed.CountAsync(unchanged.HasLeftOut ? [span] : [], state, cancellation))
        {
            yield return row;
        }
    }
}
