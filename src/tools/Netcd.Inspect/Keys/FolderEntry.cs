using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>A key or a folder directly below a prefix.</summary>
/// <param name="Path">The key, or the prefix of the folder's keys, which ends with a slash.</param>
/// <param name="IsFolder">Whether it is a folder.</param>
/// <param name="Keys">The number of keys in the folder at any depth; 1 for a key.</param>
public sealed record FolderEntry(ReadOnlyMemory<byte> Path, bool IsFolder, long Keys)
{
    /// <summary>The size of the keys and values; null unless it has been measured.</summary>
    public long? Bytes { get; init; }

    /// <summary>The first key that can follow the entry.</summary>
    public ReadOnlyMemory<byte> End => IsFolder ? KeySpan.Prefix(Path).End : (byte[])[.. Path.Span, 0];
}
