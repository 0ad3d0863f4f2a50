using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>Some of the keys and folders directly below a prefix, in key order.</summary>
/// <param name="Entries">The keys and folders.</param>
/// <param name="Next">Where the next listing starts; empty if this is the last one.</param>
/// <param name="Revision">The revision that was read.</param>
public sealed record FolderListing(IReadOnlyList<FolderEntry> Entries, ReadOnlyMemory<byte> Next, long Revision)
{
    /// <summary>For the next listing, and for that of the first subfolder.</summary>
    public IReadOnlyList<FolderHint> Hints { get; init; } = [];

    /// <summary>Lists a folder. It reads no values, and skips the keys of large subfolders.</summary>
    /// <param name="reader">The store.</param>
    /// <param name="request">The folder, and the limits of the listing.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static Task<FolderListing> ReadAsync(
        IStoreReader reader, FolderRequest request, CancellationToken cancellation) =>
        new FolderWalk(reader, request).ReadAsync(cancellation);

    /// <summary>Returns the listing with the sizes of its entries, for which it reads their values.</summary>
    /// <param name="reader">The store.</param>
    /// <param name="limit">Entries after this many keys or bytes get no size. Nor do folders with more keys.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async Task<FolderListing> MeasureAsync(
        IStoreReader reader, (long Keys, long Bytes) limit, CancellationToken cancellation)
    {
        var entries = Entries.ToArray();
        for (var first = 0; first < entries.Length && limit.Bytes > 0; first++)
        {
            // Neighbours are read with one request.
            var end = first;
            while (end < entries.Length && entries[end].Keys <= limit.Keys)
            {
                limit.Keys -= entries[end++].Keys;
            }

            if (end == first)
            {
                continue;
            }

            var (at, keys, bytes) = (first, 0L, 0L);
            var span = new KeySpan(entries[first].Path, entries[end - 1].End);
            await foreach (var key in reader.ReadKeysAsync(span, Revision, withValues: true, cancellation))
            {
                bytes += key.Key.Length + key.Value.Length;
                limit.Bytes -= key.Key.Length + key.Value.Length;
                if (++keys == entries[at].Keys)
                {
                    entries[at] = entries[at] with { Bytes = bytes };
                    (at, keys, bytes) = (at + 1, 0, 0);
                }

                if (limit.Bytes <= 0 || at == end)
                {
                    break;
                }
            }

            first = end - 1;
        }

        return this with { Entries = entries };
    }
}
