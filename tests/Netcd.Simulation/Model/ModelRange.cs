using Google.Protobuf;

namespace Netcd.Simulation.Model;

/// <summary>Keys as requests name them: one key if the end is empty, and all following keys if it is a zero byte.</summary>
internal readonly record struct ModelRange(ByteString Key, ByteString End)
{
    public static readonly ByteString Zero = ByteString.CopyFrom(0);

    public static ModelRange All => new(Zero, Zero);

    public bool IsOpenEnded => End.Span is [0];

    public static ModelRange One(ByteString key) => new(key, ByteString.Empty);

    public static int Order(ByteString left, ByteString right) => left.Span.SequenceCompareTo(right.Span);

    public bool Contains(ByteString key) =>
        End.IsEmpty ? key.Span.SequenceEqual(Key.Span) : Order(key, Key) >= 0 && (IsOpenEnded || Order(key, End) < 0);
}
