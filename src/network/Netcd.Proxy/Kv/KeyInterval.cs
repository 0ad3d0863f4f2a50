using Google.Protobuf;

namespace Netcd.Proxy.Kv;

/// <summary>
/// The keys of a request: a single key if there is no end, otherwise the keys from the first one up to, but not
/// including, the end.
/// </summary>
internal readonly record struct KeyInterval(ByteString Key, ByteString End)
{
    public bool IsPoint => End.IsEmpty;

    /// <summary>Whether there is no upper limit, which the end "\0" stands for.</summary>
    public bool IsOpen => End.Length == 1 && End[0] == 0;

    /// <summary>Whether the interval can be watched: it is a single key, or its end is after its key.</summary>
    public bool IsValid => IsPoint || IsOpen || End.Span.SequenceCompareTo(Key.Span) > 0;

    public bool Contains(ByteString key) => IsPoint
        ? Key.Equals(key)
        : Key.Span.SequenceCompareTo(key.Span) <= 0 && IsBeforeEnd(key);

    public bool Meets(KeyInterval other)
    {
        if (other.IsPoint)
        {
            return Contains(other.Key);
        }

        return IsPoint ? other.Contains(Key) : IsBeforeEnd(other.Key) && other.IsBeforeEnd(Key);
    }

    public bool IsBeforeEnd(ByteString key) => IsOpen || key.Span.SequenceCompareTo(End.Span) < 0;
}
