namespace Netcd.Inspect.Reading;

/// <summary>Short forms of common reads.</summary>
public static class StoreReads
{
    private const int PartsMax = 3;

    /// <summary>Returns lines that name the parts of a backup that were not read; empty if there are none.</summary>
    public static string UnreadParts(this IStoreReader reader) => reader.EarlierParts is { Count: > 0 } parts
        ? "\nThe backup has earlier parts, which were not searched:"
            + string.Concat(parts.Take(PartsMax).Select(part => $"\n  {part}"))
            + (parts.Count > PartsMax ? $"\n  and {parts.Count - PartsMax} more, which backup list shows" : "")
        : "";

    /// <summary>Returns one key with its value; null if it does not exist at the revision.</summary>
    /// <param name="reader">The store.</param>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision; 0 means the latest.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static async ValueTask<StoredKey?> FindAsync(
        this IStoreReader reader, ReadOnlyMemory<byte> key, long revision, CancellationToken cancellation)
    {
        await foreach (var found in reader.ReadKeysAsync(KeySpan.Single(key), revision, true, cancellation))
        {
            return found;
        }

        return null;
    }
}
