using Netcd.Base.Protobuf;

namespace Netcd.Api.Wire;

/// <summary>
/// Checks an unknown field by the rules of Google's protobuf library, with which etcd 3.7 reads the log. Earlier
/// releases accept more: numbers of over 64 bits, larger field numbers, and groups that end with another number or are
/// nested without limit. Upstream: google.golang.org/protobuf/encoding/protowire.
/// </summary>
internal static class UnknownField
{
    private const ulong NumberMax = (1 << 29) - 1;
    private const int GroupDepthMax = 10_000;
    private const int VarintBytesMax = 10;

    /// <summary>Whether etcd 3.7 can read a field, given with its tag, that <see cref="WireCheck"/> accepts.</summary>
    public static bool IsReadable(ReadOnlySpan<byte> field)
    {
        Stack<ulong>? groups = null;
        for (var reader = new ProtoReader(field); reader.HasMore;)
        {
            if (Overflows(field[reader.Position..]))
            {
                return false;
            }

            var tag = reader.ReadVarint();
            var (number, wireType) = (tag >> 3, (WireType)(tag & 7));
            if (number == 0 || number > (groups is null ? NumberMax : int.MaxValue)
                || (wireType is WireType.Varint or WireType.Bytes && Overflows(field[reader.Position..])))
            {
                return false;
            }

            if (wireType == WireType.StartGroup)
            {
                (groups ??= new Stack<ulong>()).Push(number);
            }
            else if (wireType != WireType.EndGroup)
            {
                reader.Skip(wireType);
            }
            else if (groups?.Pop() != number)
            {
                return false;
            }

            if (groups?.Count > GroupDepthMax)
            {
                return false;
            }
        }

        return true;
    }

    // The tenth byte of a number has room for one bit.
    private static bool Overflows(ReadOnlySpan<byte> varint) =>
        varint.IndexOfAnyInRange((byte)0, (byte)0x7F) == VarintBytesMax - 1 && varint[VarintBytesMax - 1] > 1;
}
