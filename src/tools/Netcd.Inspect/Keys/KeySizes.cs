using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>The space that the keys below a prefix take up, by folder.</summary>
/// <param name="State">The store, at the revision that was read.</param>
/// <param name="Total">The sums of all keys.</param>
/// <param name="Folders">The largest folders, largest first.</param>
/// <param name="OtherFolders">The number of the other folders.</param>
/// <param name="Others">Their sums.</param>
public sealed record KeySizes(
    StoreSummary State, FolderRow Total, IReadOnlyList<FolderRow> Folders, int OtherFolders, FolderRow Others)
{
    public const int FoldersMax = 1000;

    /// <summary>Reads every value. The depth counts the levels of folders below the prefix; 0 gives none.</summary>
    public static async Task<KeySizes> ReadAsync(
        IStoreReader reader, ReadOnlyMemory<byte> prefix, int depth, CancellationToken cancellation)
    {
        var state = await reader.GetStateAsync(cancellation);
        var sizes = new FolderSizes(prefix, depth, FoldersMax);
        await foreach (var key in reader.ReadKeysAsync(
            KeySpan.Prefix(prefix), state.Revision, withValues: true, cancellation))
        {
            sizes.Add(key);
        }

        return new KeySizes(state, sizes.Total, depth == 0 ? [] : sizes.Finish(), sizes.OtherFolders, sizes.Others);
    }
}
