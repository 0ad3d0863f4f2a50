using System.Buffers.Binary;
using Google.Protobuf;

namespace Netcd.Extensions.Caching;

/// <summary>
/// A value as it is stored: "ncd", the version 1, a byte that is 1 for a sliding expiration, the absolute expiration
/// in milliseconds since 1970 (eight bytes, big-endian; the largest number for none), and the data.
/// </summary>
internal readonly record struct CacheEntry(ReadOnlyMemory<byte> Data, bool IsSliding, long ExpiresAt)
{
    public const long Never = long.MaxValue;

    private const int SlidingOffset = 4;
    private const int ExpiryOffset = 5;
    private const int HeadBytes = 13;

    private static ReadOnlySpan<byte> Mark => "ncd\u0001"u8;

    /// <summary>Returns null for a value that another program or a later version has written.</summary>
    public static CacheEntry? Decode(ByteString? value) =>
        value is { Length: >= HeadBytes } && value.Span.StartsWith(Mark)
            ? new CacheEntry(
                value.Memory[HeadBytes..],
                value[SlidingOffset] == 1,
                BinaryPrimitives.ReadInt64BigEndian(value.Span[ExpiryOffset..]))
            : null;

    public byte[] Encode()
    {
        var value = new byte[HeadBytes + Data.Length];
        Mark.CopyTo(value);
        value[SlidingOffset] = (byte)(IsSliding ? 1 : 0);
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(ExpiryOffset), ExpiresAt);
        Data.Span.CopyTo(value.AsSpan(HeadBytes));
        return value;
    }
}
