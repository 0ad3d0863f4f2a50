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
        ReadAsync(reader, prefix, depth, withKeys: false, cancellation);

    /// <summary>The same. With keys, each key above the depth has a row of its own.</summary>
    public static async Task<PastSizes> ReadAsync(
        IStoreReader reader, ReadOnlyMemory<byte> prefix, int depth, bool withKeys, CancellationToken cancellation)
    {
        var state = await reader.GetStateAsync(cancellation);
        var rows = new RankedRows(KeySizes.FoldersMax, static row => row.Bytes + row.OldBytes);
        var tally = new PastTally(
            reader,
            KindTable.BuiltIn,
            key => FolderSizes.FolderLength(key.Key.Span, prefix.Length, depth) is var length
                && withKeys && length == FolderSizes.FolderLength(key.Key.Span, prefix.Length, depth - 1)
                    ? Encoding.Latin1.GetString(key.Key.Span)
                    : Encoding.Latin1.GetString(key.Key.Span[..length]));
        await foreach (var row in tally.CountAsync([KeySpan.Prefix(prefix)], state, cancellation))
        {
            rows.Add(row);
        }

        return new PastSizes(state, rows.Total, depth == 0 ? [] : [.. rows.Sorted], rows.OtherRows, rows.Others)
        {
            OverheadBytes =
                prefix.IsEmpty ? Math.Max(0, state.DatabaseBytes - rows.Total.Bytes - rows.Total.OldBytes) : 0,
        };
    }
}
