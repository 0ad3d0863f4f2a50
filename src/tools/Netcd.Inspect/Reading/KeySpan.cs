namespace Netcd.Inspect.Reading;

/// <summary>
/// A span of keys in etcd's form: the first key, and an end that is not included. An empty end means one key, and the
/// end <c>\0</c> means all keys from the first one on.
/// </summary>
public readonly record struct KeySpan(ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)
{
    public static KeySpan All => new(new byte[1], new byte[1]);

    public bool IsSingle => End.IsEmpty;

    private bool IsOpen => End is { Length: 1, Span: [0] };

    public static KeySpan Single(ReadOnlyMemory<byte> key) => new(key, default);

    /// <summary>The keys that start with a prefix; all keys if the prefix is empty.</summary>
    public static KeySpan Prefix(ReadOnlyMemory<byte> prefix)
    {
        if (prefix.IsEmpty)
        {
            return All;
        }

        // The end is the first key after the span: increment the last byte below 0xff, and drop the bytes after it.
        var last = prefix.Span.LastIndexOfAnyExcept((byte)0xff);
        if (last < 0)
        {
            return new KeySpan(prefix, new byte[1]);
        }

        var end = prefix[..(last + 1)].ToArray();
        end[last]++;
        return new KeySpan(prefix, end);
    }

    public bool Contains(ReadOnlySpan<byte> key) => IsSingle
        ? key.SequenceEqual(Start.Span)
        : key.SequenceCompareTo(Start.Span) >= 0 && (IsOpen || key.SequenceCompareTo(End.Span) < 0);
}
