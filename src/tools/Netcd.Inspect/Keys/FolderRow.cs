using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>Totals of the keys in a folder.</summary>
/// <param name="path">The common prefix of the keys.</param>
public sealed class FolderRow(ReadOnlyMemory<byte> path)
{
    public ReadOnlyMemory<byte> Path { get; } = path;

    public long Keys { get; private set; }

    /// <summary>The size of the keys and values.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of writes since each key was created.</summary>
    public long Revisions { get; private set; }

    public ReadOnlyMemory<byte> LargestKey { get; private set; }

    public long LargestBytes { get; private set; }

    internal void Add(StoredKey key)
    {
        var bytes = key.Key.Length + key.Value.Length;
        Keys++;
        Bytes += bytes;
        Revisions += key.Version;
        Consider(key.Key, bytes);
    }

    internal void Add(FolderRow other)
    {
        Keys += other.Keys;
        Bytes += other.Bytes;
        Revisions += other.Revisions;
        Consider(other.LargestKey, other.LargestBytes);
    }

    private void Consider(ReadOnlyMemory<byte> key, long bytes)
    {
        if (bytes > LargestBytes)
        {
            // Copy the key, because its memory may belong to a page of many megabytes.
            LargestKey = key.ToArray();
            LargestBytes = bytes;
        }
    }
}
