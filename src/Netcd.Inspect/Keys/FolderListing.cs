using Netcd.Base;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>Some of the keys and folders directly below a prefix, in key order.</summary>
/// <param name="Entries">The keys and folders.</param>
/// <param name="Next">Where the next listing starts; empty if this is the last one.</param>
/// <param name="Revision">The revision that was read.</param>
public sealed record FolderListing(IReadOnlyList<FolderEntry> Entries, ReadOnlyMemory<byte> Next, long Revision)
{
    private const int PathBytesMax = 1 << 20;

    /// <summary>Lists a folder. It reads no values, and skips the keys of large subfolders.</summary>
    /// <param name="reader">The store.</param>
    /// <param name="request">The folder, and the limits of the listing.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static async Task<FolderListing> ReadAsync(
        IStoreReader reader, FolderRequest request, CancellationToken cancellation)
    {
        var (prefix, revision) = (request.Prefix, request.Revision);
        var whole = KeySpan.Prefix(prefix);
        var from = KeyComparer.Instance.Compare(request.From, whole.Start) > 0 ? request.From : whole.Start;
        var entries = new List<FolderEntry>();

        // A server counts all keys up to the end of a request. So a request covers only the names that begin like the
        // last two entries, and fewer bytes must match each time that it has found all of them.
        var (shared, step) = (0, 1);
        while (whole.Contains(from.Span))
        {
            shared = entries is [.., var latest] ? Math.Min(shared, latest.Path.Span.CommonPrefixLength(from.Span)) : 0;
            var part = shared <= prefix.Length ? whole : KeySpan.Prefix(entries[^1].Path[..shared]);
            var page = await reader.ReadPageAsync(part with { Start = from }, revision, request.Keys, cancellation);
            revision = page.Revision;
            Add(entries, page.Keys, prefix.Length);
            if (page.Count > page.Keys.Count && page.Keys.Count > 0)
            {
                if (entries[^1] is { IsFolder: true } last)
                {
                    var all = await reader.ReadPageAsync(KeySpan.Prefix(last.Path), revision, 0, cancellation);
                    entries[^1] = last with { Keys = all.Count };
                }

                (from, step) = (entries[^1].End, 1);
                shared = entries is [.., var a, var b] ? a.Path.Span.CommonPrefixLength(b.Path.Span) : 0;
            }
            else if (part.End.Span is [0] || shared <= prefix.Length)
            {
                break;
            }
            else
            {
                (from, shared, step) = (part.End, shared - step, step * 2);
            }

            if (entries.Count >= request.Keys || entries.Sum(static one => (long)one.Path.Length) > PathBytesMax
                || request.IsLate())
            {
                return new FolderListing(entries, whole.Contains(from.Span) ? from : default, revision);
            }
        }

        return new FolderListing(entries, Next: default, revision);
    }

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

    private static void Add(List<FolderEntry> entries, IReadOnlyList<StoredKey> keys, int prefixBytes)
    {
        foreach (var key in keys.Select(static key => key.Key))
        {
            var length = prefixBytes + key.Span[prefixBytes..].IndexOf((byte)'/') + 1;
            var isFolder = length > prefixBytes;
            if (entries is [.., { IsFolder: true } last] && key.Span.StartsWith(last.Path.Span))
            {
                entries[^1] = last with { Keys = last.Keys + 1 };
            }
            else
            {
                entries.Add(new FolderEntry((isFolder ? key[..length] : key).ToArray(), isFolder, 1));
            }
        }
    }
}
